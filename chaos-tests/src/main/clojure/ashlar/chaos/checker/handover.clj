(ns ashlar.chaos.checker.handover
  "An unmapped host is fenced. The workload :handover has these calls:

    :f            invocation          completion :ok
    :map, :unmap  {:host name}
    :probe-write  {:key k :value n}
    :probe-read   {:key k}            {:key k :value n}

  Probes name their :host, which is mapped only once. It is fenced from the first answer to an unmap
  that is :ok or \"not_found\". None of its later probes may succeed. Its indeterminate writes have
  taken effect by then or never, and under that condition the block must be linearizable."
  (:require [ashlar.chaos.calls :as calls]
            [ashlar.chaos.checker.register :as register]
            [ashlar.chaos.checker.verdict :as verdict]))

(def ^:private register-f {:probe-read :read :probe-write :write})

(defn- fences
  "The unmap that fenced each host."
  [all-calls]
  (->> (calls/with-f :unmap all-calls)
       (filter #(or (calls/ok? %) (calls/refused? % "not_found")))
       (sort-by :end >)
       (into {} (map (juxt (comp :host calls/argument) identity)))))

(defn- bounded-by
  "An indeterminate write that was read counts as acknowledged when its host was fenced."
  [fence observed? probe]
  (cond-> (update-in probe [:invocation :f] register-f)
    (and fence (calls/indeterminate? probe) (observed? probe))
    (assoc :end (:end fence) :completion (assoc (:completion fence) :type :ok))))

(defn check [all-calls]
  (let [fenced (fences all-calls)
        fence-of #(fenced (:host (:invocation %)))
        late? #(some-> (fence-of %) :end (< (:start %)))
        probes (filterv (comp register-f calls/f) all-calls)
        values-read (into #{} (comp (filter calls/ok?) (map (comp :value calls/result)))
                          (calls/with-f :probe-read probes))
        observed? #(and (= :probe-write (calls/f %)) (contains? values-read (:value (calls/argument %))))
        late (filterv late? probes)
        breaches (for [probe late
                       :when (or (calls/ok? probe) (observed? probe))]
                   (verdict/anomaly :access-after-unmap
                                    (format "A %s of host %s took effect after its unmap was confirmed."
                                            (name (register-f (calls/f probe))) (:host (:invocation probe)))
                                    [(fence-of probe) probe]
                                    probes))
        summary (format "%,d handovers, %,d commands of unmapped hosts" (count fenced) (count late))
        block (delay (register/check-linearizable (map #(bounded-by (fence-of %) observed? %) probes)))]
    (if (or (seq breaches) (true? (:valid? @block)))
      (verdict/of-observed (count late) summary breaches)
      (assoc @block :summary summary))))
