(ns ashlar.chaos.replicas
  "Collects the digests of all replicas of the scratch volumes, for the checker."
  (:require [ashlar.chaos.cluster :as cluster]
            [ashlar.chaos.concurrent :as concurrent]
            [clojure.string :as str])
  (:import (java.io IOException)))

(defn- cursor-before
  "Ids only grow, so this skips the volumes that were there before the run."
  [volume-ids]
  (let [previous (dec (apply min Long/MAX_VALUE volume-ids))]
    (when (pos? previous)
      (str "vol" previous "/" Integer/MAX_VALUE "/0"))))

(defn- digests [cluster node group volume-ids]
  (loop [after (cursor-before volume-ids)
         found {}]
    (let [page (cluster/call cluster node :get (str "/v1/placement-groups/" group "/digest"
                                                    (some->> after (str "?after="))))
          found (into found (for [{:keys [chunk digest]} (:chunks page)
                                  :when (volume-ids (parse-long (re-find #"\d+" chunk)))]
                              [chunk digest]))]
      (if (:next page) (recur (:next page) found) found))))

(defn- collect [cluster volumes]
  (try
    (let [volume-ids (set (map :id volumes))
          ask (partial cluster/call cluster (first (cluster/nodes cluster)) :get)
          pools (set (for [{:keys [id name]} (ask "/v1/pools") :when (some #(= name (:pool %)) volumes)]
                       (str id)))
          groups (ask "/v1/placement-groups")]
      {:groups (vec (for [{:keys [id members targets]} groups
                          :when (pools (first (str/split id #"\.")))]
                      {:id id
                       :wanted (count targets)
                       :digests (zipmap members (concurrent/in-parallel
                                                 #(digests cluster % id volume-ids) members))}))})
    (catch IOException e {:error (str e)})))

(defn- equal? [{:keys [groups error]}]
  (and (not error) (every? #(apply = (vals (:digests %))) groups)))

(defn- collect-complete
  "On an overloaded machine a node can be found slow without any fault, often just after it has
  started. Its replicas then go out of sync for a while."
  [cluster volumes await-health!]
  (loop [attempts 3]
    (let [state (collect cluster volumes)]
      (if (or (= 1 attempts) (every? #(>= (count (:digests %)) (:wanted %)) (:groups state)))
        state
        (do (await-health!)
            (recur (dec attempts)))))))

(defn scrub!
  "Runs a deep scrub. Returns whether all intact replicas were equal."
  [cluster]
  (let [node (first (cluster/nodes cluster))
        job (:id (cluster/call cluster node :post "/v1/jobs" {:kind "SCRUB" :deep true}))]
    (concurrent/wait-for "the end of a deep scrub" 300
                         #(= "DONE" (:state (cluster/ask cluster (str "/v1/jobs/" job)))))
    (every? #(zero? (:inconsistent %))
            (vals (:nodes (cluster/call cluster node :get "/v1/scrub"))))))

(defn final-state
  "The :replicas of a run. Blocks of deleted snapshots are reclaimed, and cold ones encoded, in
  the background, so a difference counts only if it lasts. If blocks were `damaged?` on purpose, a
  scrub repairs them first; that must not hide a difference between intact replicas. Calls
  `await-health!` if a replica is missing."
  [cluster volumes damaged? await-health!]
  (let [collect! #(collect-complete cluster volumes await-health!)
        before (collect!)]
    (if (or (equal? before) (and damaged? (not (scrub! cluster))))
      before
      (or (concurrent/poll 30 #(let [state (collect!)] (when (equal? state) state)))
          (collect!)))))
