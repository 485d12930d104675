(ns ashlar.chaos.scratch
  "The volumes, hosts and pools of a run. Their names have a random prefix, and only the run's own hosts
  see its volumes. Nothing else in the cluster is changed or deleted."
  (:require [ashlar.chaos.cluster :as cluster]
            [ashlar.chaos.concurrent :as concurrent]
            [ashlar.chaos.guard :as guard]
            [clojure.string :as str])
  (:import (java.io IOException)))

(defn scratch
  "Its volumes go to the `pools` in turn, or to the default pool if there are none."
  [cluster pools say]
  {:cluster cluster :pools pools :created (atom 0) :say say
   :sites (sort (set (keep :site (remove :witness (cluster/ask cluster "/v1/nodes")))))
   :prefix (str "chaos-" (subs (str (random-uuid)) 0 8) "-")})

(defn qualified [{:keys [prefix]} short-name]
  (str prefix short-name))

(defn- change! [{:keys [cluster]} method path body]
  (guard/check! method path body)
  (cluster/call cluster (first (cluster/nodes cluster)) method path body))

(defn create-volume!
  "Returns the volume as the API describes it. `settings` are fields of the request."
  [{:keys [pools created] :as scratch} short-name settings]
  (change! scratch :post "/v1/volumes"
           (cond-> (assoc settings :name (qualified scratch short-name))
             (seq pools) (assoc :pool (nth pools (mod (swap! created inc) (count pools)))))))

(defn create-pool!
  "Returns the name of a new pool with two placement groups."
  [scratch short-name]
  (:name (change! scratch :post "/v1/pools" {:name (qualified scratch short-name) :placementGroups 2})))

(defn create-encrypted-volume!
  "Like `create-volume!`. The volume is not encrypted if the cluster has no key, which is reported."
  [{:keys [say] :as scratch} short-name settings]
  (let [keys? (seq (change! scratch :get "/v1/keys" nil))]
    (when-not keys?
      (say (str "skipped: the encryption of volume " short-name " (the cluster has no key)")))
    (create-volume! scratch short-name (cond-> settings keys? (assoc :encrypted true)))))

(defn- host-prefix [scratch protocol]
  (str (case protocol :iscsi "iqn" :nvme "nqn") ".2026-11.io.ashlar:" (:prefix scratch)))

(defn host-name [scratch protocol short-name]
  (str (host-prefix scratch protocol) short-name))

(defn create-host!
  "A host that sees these volumes: {:name :protocol :luns {volume-name lun}}. If the cluster has sites, it is in one."
  [scratch protocol short-name volumes]
  (let [host (host-name scratch protocol short-name)
        map! #(:lun (change! scratch :put (str "/v1/hosts/" host "/volumes/" %) {}))]
    (change! scratch :post "/v1/hosts" {:name host})
    (when-let [sites (seq (:sites scratch))]
      (change! scratch :put (str "/v1/hosts/" host "/settings") {:site (nth sites (mod (hash short-name) (count sites)))}))
    {:name host :protocol protocol :luns (into {} (map (juxt identity map!)) (map :name volumes))}))

(defn- own [{:keys [cluster]} node path prefixes]
  (filter (fn [item] (some #(str/starts-with? (:name item) %) prefixes))
          (cluster/call cluster node :get path)))

(defn volumes
  "The run's volumes that exist, as one node sees them."
  [scratch node]
  (own scratch node "/v1/volumes" [(:prefix scratch)]))

(defn snapshot-path [volume-name snapshot-name]
  (str "/v1/volumes/" volume-name "/snapshots/" snapshot-name))

(defn volume-deletion-path [volume-name]
  (str "/v1/volumes/" volume-name "?now=true&assumeDetached=true"))

(defn- leftovers
  "The paths to delete. Clones come before the snapshots that they depend on."
  [{:keys [cluster] :as scratch} node]
  (doall
   (concat
    (for [{volume :name} (sort-by (comp - :id) (volumes scratch node))
          path (conj (mapv #(snapshot-path volume (:name %))
                           (cluster/call cluster node :get (str "/v1/snapshots?volume=" volume)))
                     (volume-deletion-path volume))]
      path)
    (for [host (own scratch node "/v1/hosts" (map #(host-prefix scratch %) [:iscsi :nvme]))]
      (str "/v1/hosts/" (:name host)))
    (for [pool (own scratch node "/v1/pools" [(:prefix scratch)])]
      (str "/v1/pools/" (:name pool))))))

(defn delete-all!
  "Throws if something is left after two minutes."
  [{:keys [cluster prefix] :as scratch}]
  (concurrent/wait-for
   (str "the deletion of the volumes, hosts and pools named " prefix "*; delete them by hand") 120
   (fn []
     (let [node (rand-nth (vec (cluster/nodes cluster)))]
       (try
         (let [paths (leftovers scratch node)]
           (doseq [path paths]
             (guard/check! :delete path nil)
             (cluster/try-call cluster node :delete path))
           (and (empty? paths) (:inTouch (cluster/call cluster node :get "/v1/status"))))
         (catch IOException _ false))))))
