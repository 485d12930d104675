(ns ashlar.chaos.client
  "Multipath hosts and API clients. Their calls return completions for the history: a map with
  :type :ok, :fail (certainly no effect) or :info (indeterminate)."
  (:require [ashlar.chaos.cluster :as cluster]
            [ashlar.chaos.generator :as generator]
            [ashlar.chaos.guard :as guard]
            [ashlar.chaos.paths :as paths]
            [ashlar.chaos.scratch :as scratch]
            [clojure.string :as str])
  (:import (io.ashlar.systemtests.iscsi IscsiSession ScsiCommand ScsiResult SessionOptions)
           (io.ashlar.systemtests.multipath FailedAttempts FailedAttempts$Failure HardError
                                             MultipathClient MultipathOptions)
           (io.ashlar.systemtests.nvme NvmeError NvmeMultipath)
           (java.io IOException)
           (java.net ConnectException)
           (java.time Duration)
           (java.util.concurrent TimeoutException)))

(def sector-bytes 512)

(def ^:private ^MultipathOptions short-timeouts
  "Shorter than a failover, so that impatient hosts often abandon commands that can still take effect."
  (MultipathOptions. (Duration/ofSeconds 2) (Duration/ofSeconds 1) (Duration/ofSeconds 3)
                     (Duration/ofMillis 500) (Duration/ofSeconds 5) (Duration/ofSeconds 30)))

(def ^:private keep-alive-seconds
  "As docs/hosts.md recommends: noop_out_timeout plus fast_io_fail_tmo, and --keep-alive-tmo."
  {:iscsi 3 :nvme 5})

(defn- timeouts
  "Those of Linux with the recommended settings, unless the host is impatient."
  [protocol impatient?]
  (if impatient?
    short-timeouts
    (MultipathOptions. (Duration/ofSeconds 30) (Duration/ofSeconds 15) (Duration/ofSeconds 15)
                       (Duration/ofSeconds 2) (Duration/ofSeconds 30) (Duration/ofSeconds 60)
                       (Duration/ofSeconds (keep-alive-seconds protocol)))))

(def ^:private scsi-miscompare 0x1d00)
(def ^:private scsi-out-of-space 0x2707)
(def ^:private scsi-unrecovered-read 0x1100)
(def ^:private nvme-unrecovered-read 0x281)
(def ^:private nvme-out-of-space 0x081)
(def ^:private nvme-invalid-namespace 0x00b)

(defprotocol Host
  (read-sectors [host volume sector length])
  (write-sectors [host volume sector data])
  (select-path [host index] "Has the next command start on a path, unless the host follows ALUA.")
  (disconnect [host] "Returns the target's protocol violations that the host has seen."))

(defrecord IscsiHost [id protocol impatient? units]
  Host
  (read-sectors [_ volume sector length]
    (MultipathClient/.read (units (:name volume)) sector (quot length sector-bytes)))
  (write-sectors [_ volume sector data]
    (MultipathClient/.write (units (:name volume)) sector data))
  (select-path [_ _] nil)
  (disconnect [_]
    (run! MultipathClient/.kill (vals units))
    (mapcat #(.violations (MultipathClient/.log %)) (vals units))))

(defrecord NvmeHost [id protocol impatient? ^NvmeMultipath multipath]
  Host
  (read-sectors [_ volume sector length] (.read multipath (:id volume) sector length))
  (write-sectors [_ volume sector data] (.write multipath (:id volume) sector data))
  (select-path [_ index] (.select multipath index))
  (disconnect [_] (.close multipath) []))

(defn- execute-on-path
  "Sends a command on the selected path, again only after a unit attention. Drops a failed session."
  ^ScsiResult [{:keys [options sessions path]} ^ScsiCommand command]
  (let [index @path
        ^IscsiSession session (or (@sessions index)
                                  ((swap! sessions assoc index (IscsiSession/login (options index))) index))
        attempt #(try
                   (.execute session command (.command short-timeouts))
                   (catch Exception e
                     (.close session)
                     (swap! sessions dissoc index)
                     (throw (if (instance? TimeoutException e) (IOException. "timed out" e) e))))
        ^ScsiResult result (->> (repeatedly 4 attempt)
                                (drop-while #(= ScsiResult/UNIT_ATTENTION (ScsiResult/.senseKey %)))
                                first)]
    (if (and result (.isGood result))
      result
      (throw (IOException. (str (or result "unit attentions")))))))

;; An iSCSI host without multipath software, for one thread. It logs in when it first uses a path.
(defrecord SinglePathHost [id protocol impatient? luns options sessions path]
  Host
  (read-sectors [this volume sector length]
    (.dataIn (execute-on-path this (ScsiCommand/read (luns (:name volume)) sector
                                                     (quot length sector-bytes) sector-bytes))))
  (write-sectors [this volume sector data]
    (execute-on-path this (ScsiCommand/write (luns (:name volume)) sector data sector-bytes)))
  (select-path [_ index] (reset! path (mod index (count options))))
  (disconnect [_] (run! IscsiSession/.close (vals @sessions)) []))

(defn- register [{:keys [hosts]} host]
  (swap! hosts conj host)
  host)

(defn iscsi-host
  "A host for many threads, with a session to each node. Each volume has an initiator of its own."
  [{:keys [scratch paths target] :as env} id volumes & {:keys [impatient?]}]
  (let [attach (fn [index volume]
                 (let [host (scratch/create-host! scratch :iscsi (str id "-" index) [volume])
                       sessions (for [address (paths/addresses paths :iscsi)]
                                  (.withInitiatorName (SessionOptions/of address target)
                                                      (:name host)))
                       lun (get-in host [:luns (:name volume)])]
                   [(:name volume) (MultipathClient/open (vec sessions) lun (timeouts :iscsi impatient?))]))]
    (register env (->IscsiHost id :iscsi impatient? (into {} (map-indexed attach) volumes)))))

(defn nvme?
  "Whether the cluster serves NVMe/TCP."
  [{:keys [paths]}]
  (boolean (seq (paths/addresses paths :nvme))))

(defn- nvme-multipath [{:keys [paths target]} host-name {:keys [events? impatient?]}]
  (NvmeMultipath. (paths/addresses paths :nvme) (str/replace-first target #"^iqn" "nqn") host-name
                  (timeouts :nvme impatient?) (boolean events?)))

(defn attach
  "An impatient host for one thread, under a name that the caller has created and mapped. `luns` are
  by volume name. It connects lazily, and follows `select-path` over both protocols."
  [{:keys [paths target] :as env} protocol host-name luns]
  (register env (case protocol
                  :nvme (->NvmeHost host-name :nvme true (nvme-multipath env host-name {:impatient? true}))
                  :iscsi (->SinglePathHost
                          host-name :iscsi true luns
                          (mapv #(-> (SessionOptions/of % target)
                                     (.withInitiatorName host-name)
                                     (.withLoginTimeout (.login short-timeouts)))
                                (paths/addresses paths :iscsi))
                          (atom {}) (atom 0)))))

(defn nvme-host
  "A host for one thread. If it asks for :events?, nodes ping it; otherwise they refuse a write
  after a change of path. It is an iSCSI host if the cluster does not serve NVMe/TCP."
  [{:keys [scratch] :as env} id volumes & {:keys [impatient?] :as style}]
  (if (nvme? env)
    (let [host (scratch/create-host! scratch :nvme id volumes)]
      (register env (->NvmeHost id :nvme impatient? (nvme-multipath env (:name host) style))))
    (iscsi-host env id volumes style)))

(defn attributes
  "What the history says about a host's operations."
  [host]
  (cond-> {:host (:id host) :protocol (:protocol host)}
    (:impatient? host) (assoc :impatient? true)))

(defn- failure
  "Any error that a host would pass on to its application is a :hard-error?, except a full disk."
  [type ^IOException e]
  (let [hard? (condp instance? e
                HardError (not= scsi-out-of-space (.asc (HardError/.result e)))
                NvmeError (not= nvme-out-of-space (NvmeError/.status e))
                false)]
    (cond-> {:type type :error (or (.getMessage e) (str e))}
      hard? (assoc :hard-error? true)
      (and (instance? NvmeError e) (= nvme-invalid-namespace (NvmeError/.status e))) (assoc :unmapped? true))))

(defn- medium-error? [e]
  (condp instance? e
    HardError (= scsi-unrecovered-read (.asc (HardError/.result e)))
    NvmeError (= nvme-unrecovered-read (NvmeError/.status e))
    false))

(def ^:private attempts-min-millis 1000)

(defn- explained
  "Calls `f`, and adds the :attempts that failed to its completion, if they took long."
  [f]
  (FailedAttempts/begin)
  (let [completion (f)
        attempts (mapv (fn [^FailedAttempts$Failure attempt]
                         {:path (inc (.path attempt)) :reason (.reason attempt) :millis (.endMillis attempt)})
                       (FailedAttempts/ofLastCommand))]
    (cond-> completion (< attempts-min-millis (:millis (peek attempts) 0)) (assoc :attempts attempts))))

(defn read!
  "The completion's :value is what `decode` makes of the bytes."
  [host volume sector length decode]
  (explained #(try
                {:type :ok :value (decode (read-sectors host volume sector length))}
                (catch IOException e
                  (cond-> (failure :fail e) (medium-error? e) (assoc :medium-error (:name volume)))))))

(defn write! [host volume sector data]
  (explained #(try
                (write-sectors host volume sector data)
                {:type :ok}
                (catch IOException e (failure :info e)))))

(defn flush!
  "For iSCSI hosts."
  [host volume]
  (try
    (MultipathClient/.flush (get-in host [:units (:name volume)]))
    {:type :ok}
    (catch IOException e (failure :info e))))

(defn compare-and-write!
  "For iSCSI hosts. After a retry, a miscompare may come from the command's own first attempt."
  [host volume sector expected data]
  (let [^MultipathClient unit (get-in host [:units (:name volume)])]
    (explained
     #(try
        (.execute unit (ScsiCommand/compareAndWrite (.lun unit) sector expected data sector-bytes))
        {:type :ok}
        (catch HardError e
          (if (= scsi-miscompare (.asc (.result e)))
            {:type (if (.wasRetried e) :info :fail) :error "miscompare"}
            (failure :info e)))
        (catch IOException e (failure :info e))))))

(defn request!
  "Sends a request to a random node, once. The completion of a success is `(success body)`."
  [cluster random method path body success]
  (guard/check! method path body)
  (let [node (generator/pick random (cluster/nodes cluster))
        unknown (if (= :get method) :fail :info)]
    (try
      (let [{:keys [status body] :as response} (cluster/request cluster node method path body)
            error (or (:code body) (str "status " status))]
        (cond
          (cluster/success? response) (assoc (success body) :type :ok)
          (or (< status 500) (= "out_of_touch" error)) {:type :fail :error error}
          (= 500 status) {:type unknown :error (str error ": " (:message body)) :hard-error? true}
          :else {:type unknown :error error}))
      (catch ConnectException _ {:type :fail :error "no connection"})
      (catch IOException e {:type unknown :error (str e)}))))
