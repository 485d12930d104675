(ns ashlar.chaos.splits
  "Pools of the run's own, whose placement groups are split now and then.

  They start with few groups, and their volumes are so small that the cluster hardly splits them by
  itself. There are several, so that a long run has many splits without needing many groups."
  (:require [ashlar.chaos.cluster :as cluster]
            [ashlar.chaos.generator :as generator]
            [clojure.string :as str])
  (:import (java.io IOException)))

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
  "Doubles the groups of the pool that has the fewest, up to a limit. Other faults may make it fail;
  it throws if the cluster does not understand the request."
  [cluster {:keys [pools acknowledged]} random]
  (when-let [[pool groups] (first (sort-by val (group-counts cluster pools)))]
    (when (< groups groups-max)
      (let [{:keys [status] :as response}
            (try
              (cluster/request cluster (generator/pick random (cluster/nodes cluster)) :put
                               (str "/v1/pools/" pool "/settings") {:placementGroups (* 2 groups)})
              (catch IOException _ nil))]
        (cond
          (some-> response cluster/success?) (swap! acknowledged inc)
          (#{405 500} status) (throw (ex-info (str "a split was answered with " (pr-str response)) {})))))))

(defn outcome
  "A line for the report."
  [cluster {:keys [pools acknowledged]}]
  (format "%d splits were acknowledged; the pools began with %d placement groups each, and ended with %s"
          @acknowledged groups-min (str/join ", " (vals (group-counts cluster pools)))))
