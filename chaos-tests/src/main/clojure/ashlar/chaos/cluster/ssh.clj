(ns ashlar.chaos.cluster.ssh
  "A deployed cluster, reached over SSH as its Ansible inventory says. See docs/chaos-deployed.md."
  (:require [ashlar.chaos.cluster :as cluster]
            [ashlar.chaos.cluster.ssh.api :as api]
            [ashlar.chaos.cluster.ssh.faults :as faults]
            [ashlar.chaos.cluster.ssh.inventory :as inventory]
            [ashlar.chaos.cluster.ssh.program :as program]
            [ashlar.chaos.concurrent :as concurrent]
            [clojure.string :as str])
  (:import (java.io IOException)
           (java.net InetSocketAddress)))

(def ^:private script-seconds
  "Longer than ashlar.service may take to start. SSH notices a lost connection by itself."
  (* 31 60))

(defn- execute!
  "The output of a script that must succeed."
  [server script]
  (let [result (program/run-as-root server script-seconds script)]
    (when-not (zero? (:exit result))
      (throw (IOException. (format "%s: exit code %d: %s" (:name server) (:exit result) (:err result)))))
    (program/output result)))

(defn- print-script [server script]
  (print (format "  %s# %s%n" (:name server) script))
  (flush))

(defn- run-scripts! [{:keys [servers addresses run-id run-script]} fault step]
  (concurrent/in-parallel (fn [[node scripts]] (run-script (servers node) (step scripts)))
                          (faults/scripts run-id addresses fault)))

(defn- disconnect! [servers]
  (run! (comp api/close! :api) servers))

(defn- undo-all! [{:keys [active] :as cluster}]
  (concurrent/in-parallel
   (fn [fault]
     (try
       (cluster/undo! cluster fault)
       (catch IOException e
         (binding [*out* *err*]
           (println (format "could not undo a %s (%s); a timer on the server does so within %d s"
                            (name (:kind fault)) (ex-message e) faults/undo-seconds))))))
   (map :fault (vals @active))))

;; `active` is {id {:fault :lock}}. The lock keeps an undo from overtaking its injection.
(defrecord SshCluster [servers addresses run-id run-script active closed?]
  cluster/Cluster
  (nodes [_] (vec (keys servers)))

  (portals [_ node] (select-keys (addresses node) [:iscsi :nvme]))

  (request [_ node method path body] (api/request (:api (servers node)) method path body))

  (logs [_]
    (update-vals servers #(execute! % (str "journalctl --unit=ashlar --output=cat --all --since=@" (:opened-at %)))))

  (unsupported [_] faults/unsupported)

  (inject! [this fault]
    (let [lock (Object.)]
      (locking lock
        (swap! active assoc (:id fault) {:fault fault :lock lock})
        (when @closed?
          (swap! active dissoc (:id fault))
          (throw (IOException. "the cluster is closed")))
        (run-scripts! this fault :inject))))

  (undo! [this {:keys [id] :as fault}]
    (when-let [{:keys [lock]} (@active id)]
      (locking lock
        (when (@active id)
          (run-scripts! this fault :undo)
          (swap! active dissoc id)))))

  (close! [this]
    (locking closed?
      (when (compare-and-set! closed? false true)
        (undo-all! this)
        (disconnect! (vals servers))))))

(defn- inspect
  "The server with its :status, and its own time in :opened-at."
  [server]
  (let [attempt (fn [remedy f]
                  (try (f) (catch IOException e (throw (ex-info (str (ex-message e) "\n" remedy) {})))))
        now (attempt "Each server needs SSH with a key and a known host key, as root or with sudo without a password."
                     #(execute! server "date +%s"))]
    (attempt "Each server needs iproute2, and a running ashlar.service."
             #(execute! server "ip -V && systemctl is-active ashlar >&2"))
    (assoc server
           :opened-at (re-find #"\d+(?=\s*\z)" now)
           :status (attempt "Each node must answer 'ashlar api GET /v1/status --local'; older releases lack that command."
                            #(:body (api/request (:api server) :get "/v1/status" nil))))))

(defn mismatch
  "Why the inspected servers are not exactly the nodes of one cluster, or nil."
  [servers]
  (let [members (map :id (:nodes (:status (first servers))))]
    (or (first (for [{:keys [id name status]} servers
                     :when (not= id (:respondent status))]
                 (format "%s is node %s, but its ashlar_node_id is %d" name (:respondent status) id)))
        (when (apply not= (map (comp :cluster :status) servers))
          "its servers belong to different clusters")
        (when (not= (set members) (set (map :id servers)))
          (format "it has the nodes %s, and the cluster has %s"
                  (str/join ", " (map :id servers)) (str/join ", " members))))))

(defn- socket-address [text]
  (let [[_ host port] (re-matches #"\[?(.+?)]?:(\d+)" text)]
    (InetSocketAddress. ^String host (int (parse-long port)))))

(defn- node-addresses [status]
  (into {} (for [{:keys [id addresses]} (:nodes status)]
             [id (update-vals (select-keys addresses [:iscsi :nvme :data :liveness :raft :api])
                              #(some-> % socket-address))])))

(defn- connect [inventory-file run-script]
  (let [servers (mapv #(assoc % :api (api/client %)) (inventory/servers (inventory/listing inventory-file)))]
    (try
      (let [servers (concurrent/in-parallel inspect servers)]
        (when-let [problem (mismatch servers)]
          (throw (ex-info (format "correct the inventory %s: %s" inventory-file problem) {:usage? true})))
        (->SshCluster (into (sorted-map) (map (juxt :id identity)) servers)
                      (node-addresses (:status (first servers)))
                      (subs (str (random-uuid)) 0 8)
                      run-script
                      (atom {})
                      (atom false)))
      (catch Exception e
        (disconnect! servers)
        (throw e)))))

(defn open
  "The cluster of an inventory. Closing it undoes the faults that are still active."
  [inventory-file]
  (connect inventory-file execute!))

(defn dry-run
  "Like `open`, but the commands of faults are printed instead of run."
  [inventory-file]
  (connect inventory-file print-script))
