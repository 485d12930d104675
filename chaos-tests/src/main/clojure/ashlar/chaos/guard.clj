(ns ashlar.chaos.guard
  "The requests that a run may send to a deployed cluster. Workloads are held to the same rule on a
  local cluster, so that a local run finds a request that a deployed one would refuse."
  (:require [clojure.string :as str]))

(defn- scratch? [name] (re-matches #"chaos-[\w-]+" (str name)))
(defn- scratch-host? [name] (re-matches #"[in]qn\.[\w.-]+:chaos-[\w-]+" (str name)))

(defn- scratch-job? [{:keys [kind volume pool]}]
  (and (scratch? volume)
       (or (= "FLATTEN" kind) (and (= "MOVE_POOL" kind) (scratch? pool)))))

(defn scratch-only?
  "Whether a request changes only scratch volumes, hosts and pools, and maps those volumes to no other
  host."
  [method path body]
  (let [[collection name part detail action] (drop 2 (str/split (str/replace path #"\?.*" "") #"/"))]
    (or (= :get method)
        (and (not (:anyHost body))
             (not (re-find #"/\.\.|%" path))
             (case collection
               "volumes" (and (scratch? (or name (:name body)))
                              (case [part action]
                                ([nil nil] ["move" nil] ["snapshots" nil] ["snapshots" "rollback"]) true
                                (["clone" nil] ["snapshots" "clone"]) (scratch? (:name body))
                                false))
               "hosts" (and (scratch-host? (or name (:name body)))
                            (or (contains? #{nil "settings"} part) (and (= "volumes" part) (scratch? detail))))
               "pools" (and (scratch? (or name (:name body))) (nil? part))
               "snapshots" (and (seq (:volumes body)) (every? scratch? (:volumes body)))
               "jobs" (and (nil? name) (scratch-job? body))
               false)))))

(defn check!
  "Throws unless the request is `scratch-only?`."
  [method path body]
  (when-not (scratch-only? method path body)
    (throw (ex-info (format "refused to change more than scratch volumes, hosts and pools: %s %s %s"
                            (name method) path (pr-str body))
                    {}))))
