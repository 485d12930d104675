(ns ashlar.chaos.checker.replicas
  "The members of each placement group hold equal data at the end.

  The final state is {:groups [{:id \"1.0\" :wanted 3 :digests {node {chunk digest}}}]}, read without
  writes in flight, or {:error text} if the cluster did not heal or could not be read."
  (:require [ashlar.chaos.checker.verdict :as verdict]
            [clojure.string :as str]))

(defn- chunks [group]
  (distinct (mapcat keys (vals (:digests group)))))

(defn- differences [{:keys [id digests] :as group}]
  (for [chunk (chunks group)
        :when (apply not= (map #(get % chunk) (vals digests)))]
    (verdict/anomaly :replicas-differ
                     (format "Group %s, chunk %s: %s." id chunk
                             (str/join ", " (for [[node held] (sort-by key digests)]
                                              (format "node %s has %s" node (get held chunk "zeros"))))))))

(defn check [{:keys [groups error]}]
  (let [anomalies (mapcat differences groups)
        incomplete (filter #(< (count (:digests %)) (:wanted %)) groups)
        compared (count (mapcat chunks groups))]
    (cond
      error (verdict/unknown (str "the replicas were not compared: " error))
      (and (seq incomplete) (empty? anomalies))
      (verdict/unknown (format "%d groups lack a replica, such as %s" (count incomplete) (:id (first incomplete))))

      :else (verdict/of-observed compared (format "%,d chunks in %,d groups" compared (count groups)) anomalies))))
