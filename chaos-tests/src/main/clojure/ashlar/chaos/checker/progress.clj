(ns ashlar.chaos.checker.progress
  "The cluster answers whenever a majority is connected.

  It is obliged to at all times, except from the start to the stop of a fault whose :majority? is false.
  The time limit is many times a failover's, so that it finds a stuck cluster and not a slow machine."
  (:require [ashlar.chaos.calls :as calls]
            [ashlar.chaos.checker.verdict :as verdict]
            [ashlar.chaos.waits :as waits]))

(defn- obliged-periods [faults]
  (loop [[fault & more] (sort-by :from (remove :majority? faults))
         from 0
         periods []]
    (if fault
      (recur more
             (long (max from (:to fault)))
             (cond-> periods (< from (:from fault)) (conj {:from from :to (:from fault)})))
      (conj periods {:from from :to calls/never}))))

(defn- obliged-seconds [periods wait]
  (transduce (map #(waits/seconds {:from (max (:from %) (:from wait)) :to (min (:to %) (:to wait))}))
             max
             0.0
             periods))

(defn- longest-obliged-wait [periods all-waits]
  (reduce #(if (> (waits/seconds %2) %1) (max %1 (obliged-seconds periods %2)) %1) 0.0 all-waits))

(defn- never-answered [all-calls]
  (let [client (juxt calls/workload calls/protocol)
        answered (into #{} (comp (filter waits/answered?) (map client)) all-calls)]
    ;; A call that failed before it had a path has no protocol.
    (first (for [call all-calls
                 :let [[workload protocol :as id] (client call)]
                 :when (not (if protocol (answered id) (some #(= workload (first %)) answered)))]
             (str (name workload) (some->> protocol name (str " over ")))))))

(defn check [all-calls all-waits faults limit-seconds]
  (let [periods (obliged-periods faults)
        anomalies (for [wait all-waits
                        :when (> (waits/seconds wait) limit-seconds)
                        :let [seconds (obliged-seconds periods wait)
                              call (:first wait)]
                        :when (> seconds limit-seconds)]
                    (verdict/anomaly :no-progress
                                     (format "The workload %s got no answer to a %s for %.0f s, with a majority connected."
                                             (name (calls/workload call)) (name (calls/f call)) seconds)
                                     [call (:last wait)]
                                     []))
        silent (never-answered all-calls)]
    (if (and silent (empty? anomalies))
      (verdict/unknown (str "the workload " silent " never got an answer"))
      (verdict/of-observed (count all-calls)
                           (format "the longest wait with a majority was %.1f s; the limit is %s s"
                                   (longest-obliged-wait periods all-waits) limit-seconds)
                           anomalies))))
