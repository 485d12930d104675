(ns ashlar.chaos.checker.snapshot
  "A snapshot shows one instant between its request and its answer, and never changes.

  The workload :snapshot has the writes and reads of `ashlar.chaos.checker.register`, and:

    :f               invocation   completion :ok
    :snapshot        {:name s}
    :read-snapshot   {:name s}    {:name s :values {key value}}

  Each name is used once. A snapshot may be read many times, each time for any of its keys."
  (:require [ashlar.chaos.calls :as calls]
            [ashlar.chaos.checker.register :as register]
            [ashlar.chaos.checker.verdict :as verdict]))

(defn- snapshot-name [call] (:name (calls/argument call)))

(defn- index-block [block-calls]
  (let [next-write (calls/first-ok-after (calls/with-f :write block-calls))
        fence-of (register/fences block-calls)]
    {:writes (register/writes-by-value block-calls)
     ;; The write by whose acknowledgement the value of another was certainly gone.
     :overwriter #(if (calls/ok? %) (next-write (:end %)) (fence-of %))}))

(def ^:private unwritten-block (index-block []))

(defn- observations [blocks reads]
  (for [read reads
        [k value] (:values (calls/result read))
        :let [{:keys [writes overwriter]} (get blocks k unwritten-block)
              write (writes value)]]
    {:key k :value value :read read :write write :overwriter (some-> write overwriter)}))

(defn- impossible-values [seen]
  (for [{:keys [key value write read]} seen
        :let [[type text] (register/impossible-value value write read)]
        :when type]
    [type (format "block %s holds %s" (pr-str key) text) [write read]]))

(defn- changes [seen]
  (for [[k [earlier & later]] (group-by :key seen)
        changed (take 1 (remove #(= (:value earlier) (:value %)) later))]
    [:snapshot-changed
     (format "block %s held %s, and later %s" (pr-str k) (:value earlier) (:value changed))
     [(:read earlier) (:read changed)]]))

(defn- missing-instant [snapshot seen]
  (let [newest (apply max-key (comp :start :write) seen)
        oldest (apply min-key #(:end (:overwriter %) calls/never) seen)
        taken (calls/first-to-end (cons snapshot (map :read seen)))
        written (:start (:write newest))
        overwritten (:end (:overwriter oldest) calls/never)
        holds #(format "block %s holds %s" (pr-str (:key %)) (:value %))]
    (cond
      (< overwritten (:start snapshot))
      [[:write-missing
        (str (holds oldest) ", which was overwritten before the snapshot was requested")
        [(:write oldest) (:overwriter oldest) snapshot (:read oldest)]]]

      (< (:end taken) written)
      [[:later-write-visible
        (str (holds newest) ", which was written after the snapshot was taken")
        [snapshot taken (:write newest) (:read newest)]]]

      (< overwritten written)
      [[:not-one-instant
        (str (holds newest) ", but " (holds oldest) ", which was overwritten before that was written")
        [(:write oldest) (:overwriter oldest) (:write newest) snapshot (:read oldest) (:read newest)]]])))

(defn- flaws [blocks snapshot reads]
  (let [seen (observations blocks reads)]
    (if (or (nil? snapshot) (calls/failed? snapshot))
      [[:failed-snapshot-visible "it can be read, but was never taken" [snapshot (first reads)]]]
      (or (seq (impossible-values seen))
          (seq (changes seen))
          (when (seq seen) (missing-instant snapshot seen))))))

(defn check [all-calls]
  (let [blocks (update-vals (group-by (comp :key calls/argument) (filter calls/block all-calls)) index-block)
        snapshots (calls/by-unique snapshot-name (calls/with-f :snapshot all-calls))
        reads (group-by snapshot-name (filter calls/ok? (calls/with-f :read-snapshot all-calls)))]
    (verdict/of-observed (count reads)
                         (format "%,d of %,d snapshots were read" (count reads) (count snapshots))
                         (for [[name same-name] reads
                               [type text evidence] (flaws blocks (snapshots name) same-name)]
                           (verdict/anomaly type (format "Snapshot %s: %s." (pr-str name) text) evidence [])))))
