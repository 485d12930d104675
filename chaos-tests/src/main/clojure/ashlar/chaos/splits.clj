(ns ashlar.chaos.splits
  "Pools of the run's own, whose placement groups are split now and then.

  They start with few groups, and their volumes are so small that the cluster hardly splits them by
  itself. There are several, so that a long run has many splits without needing many groups."
  (:require [ashlar.chaos.client :as client]
            [ashlar.chaos.cluster :as cluster]
            [clojure.string :as str]))

(def ^:private pool-count 3)
(def ^:private groups-min 2)
(def ^:private groups-max 32)

(defn create-pools!
  "Returns {:pools names, :acknowledged counter}."
  [cluster]
  (let [pools (mapv #(str "chaos-split-" %) (range pool-count))]
    (doseq [pool pools]
      (cluster/call cluster (first (cluster/nodes cluster)) :post "/v1/pools"
                    {:name pool :placementGroups groups-min}))
    {:pools pools :acknowledged (atom 0)}))

(defn- group-counts [cluster pools]
  (into (sorted-map) (for [pool (cluster/ask cluster "/v1/pools")
                           :when (some #{(:name pool)} pools)]
                       [(:name pool) (:placementGroups pool)])))

(defn split!
  "Doubles the groups of the pool that has the fewest, up to a limit. Other faults may make it fail."
  [cluster {:keys [pools acknowledged]} random]
  (when-let [[pool groups] (first (sort-by val (group-counts cluster pools)))]
    (when (and (< groups groups-max)
               (= :ok (:type (client/request! cluster random :patch (str "/v1/pools/" pool)
                                              {:placementGroups (* 2 groups)} (fn [_] {})))))
      (swap! acknowledged inc))))

(defn outcome
  "A line for the report."
  [cluster {:keys [pools acknowledged]}]
  (format "%d splits were acknowledged; the pools began with %d placement groups each, and ended with %s"
          @acknowledged groups-min (str/join ", " (vals (group-counts cluster pools)))))
