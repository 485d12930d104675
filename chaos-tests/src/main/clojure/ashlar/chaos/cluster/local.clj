(ns ashlar.chaos.cluster.local
  "A development cluster on this machine, with two devices for each node. As root, each node gets a
  network namespace and a disk that can lose power. On UCX the nodes share one network namespace,
  because UCX's shared memory needs that."
  (:require [ashlar.chaos.cluster :as cluster]
            [ashlar.chaos.cluster.disk :as disk]
            [ashlar.chaos.cluster.network :as network]
            [ashlar.chaos.concurrent :as concurrent]
            [ashlar.chaos.http :as http]
            [clojure.java.io :as io]
            [clojure.string :as str])
  (:import (io.ashlar.systemtests.cluster DevCluster DevCluster$Site Stutter)
           (io.ashlar.systemtests.power Rack)
           (java.io File IOException)
           (java.lang ProcessHandle)
           (java.nio.file Files StandardCopyOption)
           (java.nio.file.attribute FileAttribute)
           (java.time Instant)
           (java.util SplittableRandom)))

(def ^:private disk-bytes (* 2 1024 1024 1024))
(def ^:private port-offset 12000)
(def ^:private data-port (+ 7460 port-offset))
(def ^:private raft-port (+ 7462 port-offset))
(def ^:private devices "2")

(defn- node-options [{:keys [event-loops]}]
  ["--heap" "512m" "--event-loops" (str event-loops)])

(defn- installed? [program]
  (some #(.canExecute (io/file % program)) (str/split (System/getenv "PATH") #":")))

(defn- faketime-library []
  (->> (.listFiles (io/file "/usr/lib"))
       (map #(io/file % "faketime" "libfaketimeMT.so.1"))
       (filter File/.isFile)
       first))

(defn missing
  "The kinds of fault that this machine lacks something for: {kind reason}. `isolated?` says that
  this process is root, in network and mount namespaces of its own."
  [isolated? transport sites?]
  (let [disks (cond
                (not isolated?) "needs root"
                (not (installed? "qemu-storage-daemon")) "needs the package qemu-system-common"
                (not (installed? "qemu-img")) "needs the package qemu-utils"
                (not (every? #(.exists (io/file "/dev" %)) ["fuse" "loop-control"]))
                "needs FUSE and loop devices")
        links (cond
                (= :ucx transport) "shared memory cannot be partitioned"
                (not isolated?) "needs root and the package iproute2")]
    (into {} (filter val) {:partition links
                           :small-mtu links
                           :hung-disk disks
                           :power-loss disks
                           :full-disk disks
                           :replace-node (when sites? "a new node would be in the next site")
                           :clock-jump (when-not (faketime-library)
                                         "needs the package libfaketime")})))

;;; Files

(defn- node-directory ^File [{:keys [work]} node]
  (io/file work "cluster" (str "node" node)))

(defn- console
  "The output of a node's current process. It is not on the node's disk, so faults lose no lines."
  ^File [{:keys [work]} node]
  (io/file work (str "console" node)))

(defn- log-file [{:keys [work]} node]
  (io/file work (str "node" node ".log")))

(defn- archive-console! [local node]
  (let [file (console local node)]
    (when (.exists file)
      (with-open [out (io/output-stream (log-file local node) :append true)]
        (io/copy file out))
      (io/delete-file file))))

(defn- link-console! [local node]
  (let [link (.toPath (io/file (node-directory local node) "console.log"))]
    (io/make-parents (.toFile link))
    (Files/deleteIfExists link)
    (Files/createSymbolicLink link (.toPath (console local node)) (make-array FileAttribute 0))))

(defn- clock-file ^File [{:keys [work]} node]
  (io/file work (str "clock" node)))

(defn- set-clock! [local node seconds]
  (let [file (clock-file local node)
        temporary (io/file (str file ".new"))]
    (spit temporary (format "%+d\n" seconds))
    (Files/move (.toPath temporary) (.toPath file)
                (into-array [StandardCopyOption/ATOMIC_MOVE]))))

(defn- delete-tree! [^File file]
  (when-not (Files/isSymbolicLink (.toPath file))
    (run! delete-tree! (.listFiles file)))
  (.delete file))

;;; Processes

(defn- environment [{:keys [faketime] :as local} node]
  (if (and faketime node)
    {"LD_PRELOAD" (str faketime)
     "FAKETIME_TIMESTAMP_FILE" (str (clock-file local node))
     "FAKETIME_CACHE_DURATION" "1"
     "FAKETIME_DONT_FAKE_MONOTONIC" "1"
     ;; Otherwise the JVM's timed waits return at once.
     "FAKETIME_FORCE_MONOTONIC_FIX" "0"
     "NO_FAKE_STAT" "1"}
    {}))

(defn- dev
  "Runs `ashlar dev` on a node's server, or outside all of them."
  (^DevCluster [local] (dev local nil))
  (^DevCluster [local node] (dev local node []))
  (^DevCluster [{:keys [^File home work bridged? ^Rack rack subnet first-node] :as local} node options]
   (let [prefix (when node
                  (concat (when bridged? (network/prefix node)) (when rack (.prefix rack node))))]
     (DevCluster. (.toPath home) (.toPath (io/file work "cluster"))
                  (DevCluster$Site. (vec prefix) subnet first-node) (int port-offset)
                  ^java.util.List (into (node-options local) options)
                  ^java.util.Map (environment local node)))))

(defn- dev! [local node & arguments]
  (.dev (dev local node) ^String/1 (into-array String (concat arguments (node-options local)))))

(defn- process-of
  "The process that a node's directory names, or nil."
  [local node]
  (try
    (when-let [pid (re-find #"\d+" (slurp (io/file (node-directory local node) "pid")))]
      (.orElse (ProcessHandle/of (parse-long pid)) nil))
    (catch IOException _ nil)))

(defn- running?
  "A killed process is a zombie with threads until it has released its files."
  [^ProcessHandle process]
  (and (some-> process .isAlive)
       (or (.isPresent (.command (.info process)))
           (< 1 (count (.list (io/file "/proc" (str (.pid process)) "task")))))))

(defn- launch!
  "Runs a command of `ashlar dev` that starts a node, and from then on expects the node to run."
  [{:keys [processes] :as local} node & command]
  (archive-console! local node)
  (link-console! local node)
  (io/delete-file (io/file (node-directory local node) "pid") true)
  (try
    (apply dev! local node command)
    (finally (swap! processes assoc node (process-of local node)))))

(defn- start! [{:keys [processes ^Rack rack] :as local} node]
  (when-not (running? (@processes node))
    (some-> rack (.start (int node)))
    (launch! local node "start-node" (str node))))

(defn- note-exit! [local node]
  (spit (console local node)
        (format "%n%s ERROR chaos: node %d exited unexpectedly%n" (Instant/now) node)
        :append true))

(defn- remove-faketime-files!
  "libfaketime leaves these behind if its process is killed."
  [^ProcessHandle process]
  (doseq [prefix ["faketime_shm_" "sem.faketime_sem_"]]
    (io/delete-file (io/file "/dev/shm" (str prefix (.pid process))) true)))

(defn- end!
  "Signals the nodes, all at once, and waits for their exit."
  [{:keys [processes] :as local} nodes signal]
  (let [ending (select-keys (first (swap-vals! processes #(apply dissoc % nodes))) nodes)
        alive (into {} (filter (comp running? val)) ending)]
    (run! signal (vals alive))
    (run! #(note-exit! local %) (remove alive (keys ending)))
    (try
      (concurrent/wait-for (str "the exit of node " (str/join ", " nodes)) 120
                           #(not-any? running? (vals alive)))
      (finally
        (run! ProcessHandle/.destroyForcibly (vals alive))
        (run! remove-faketime-files! (vals alive))))))

(defn- kill! [local nodes]
  (end! local nodes ProcessHandle/.destroyForcibly))

(defn- prepare-server! [{:keys [bridged? witness ^Rack rack] :as local} node]
  (when bridged?
    (network/add-node! node (cond (= witness node) :witness (and witness (even? node)) :west :else :east)))
  (some-> rack (.start (int node)))
  (set-clock! local node 0))

;;; Faults

(defn- destroy! [{:keys [^Rack rack] :as local} node]
  (kill! local [node])
  (some-> rack (.remove (int node)))
  (delete-tree! (node-directory local node)))

(defn- replace! [{:keys [members last-node] :as local} old]
  (when (some #{old} @members)
    (let [heir (swap! last-node inc)
          path (str "/v1/nodes/" old)
          persist! (fn [what f] (concurrent/wait-for (str what " node " old) 300 f))
          gone? #(try (= 404 (:status (cluster/request local heir :get path nil)))
                      (catch IOException _ false))]
      (prepare-server! local heir)
      (launch! local heir "add-node")
      (swap! members #(replace {old heir} %))
      (persist! "the request to replace"
                #(or (cluster/try-call local heir :post (str path "/replace") {:by heir})
                     (:heir (cluster/try-call local heir :get path))))
      (persist! "the removal of" #(or (cluster/try-call local heir :delete path) (gone?))))))

(defn- replace-failed-disk!
  "The disk is replaced when the node, once started, has reported its failure and then no more."
  [local node]
  (let [path (str "/v1/nodes/" node)
        devices #(:devices (cluster/try-call local node :get path))
        failed (concurrent/wait-for (str "a failed disk on node " node) 120
                                    #(:id (first (filter :failure (devices)))))]
    (concurrent/wait-for (str "the replacement of disk " failed) 300
                         #(do (cluster/try-call local node :post (str path "/devices/" failed "/replace") {})
                              (some->> (devices) (not-any? :failure))))))

(defn- inject [{:keys [^Rack rack partitions stutters] :as local} {:keys [id kind nodes seed] :as fault}]
  (let [node (first nodes)]
    (case kind
      :kill (kill! local nodes)
      :restart (end! local nodes ProcessHandle/.destroy)
      :pause (.pauseNode (dev local) node)
      :slow-node (swap! stutters assoc id (Stutter. #(.pauseNode (dev local) node)
                                                    #(.resumeNode (dev local) node)))
      :partition (doseq [link (:cuts fault)
                         :let [cut (conj link (cond (:raft-only? fault) raft-port
                                                    (:data-only? fault) data-port
                                                    :else network/listening-ports))]]
                   (network/cut! id cut)
                   (swap! partitions update id conj cut))
      :small-mtu (doseq [link (:cuts fault)]
                   (network/lower-mtu! id link))
      :hung-disk (.setHung rack (int node) true)
      :clock-jump (set-clock! local node (:seconds fault))
      :power-loss (do (kill! local nodes)
                      (concurrent/in-parallel
                       #(.cut rack (int %) (SplittableRandom. (bit-xor (long seed) (long %))))
                       nodes))
      :full-disk (disk/fill! (node-directory local node))
      :bit-flip (disk/flip-bits! (node-directory local node) seed)
      :lose-disks (do (kill! local nodes)
                      (run! #(disk/destroy! (node-directory local %) seed) nodes))
      :replace-node (destroy! local node))))

(defn- undo [{:keys [^Rack rack partitions stutters] :as local} {:keys [id kind nodes cuts]}]
  (let [node (first nodes)]
    (case kind
      (:kill :restart :power-loss) (concurrent/in-parallel #(start! local %) nodes)
      :pause (.resumeNode (dev local) node)
      :slow-node (some-> (get (first (swap-vals! stutters dissoc id)) id) Stutter/.close)
      :partition (run! #(network/heal! id %) (get (first (swap-vals! partitions dissoc id)) id))
      :small-mtu (run! #(network/restore-mtu! id %) cuts)
      :hung-disk (.setHung rack (int node) false)
      :clock-jump (set-clock! local node 0)
      :full-disk (disk/free! (node-directory local node))
      :bit-flip nil
      :lose-disks (concurrent/in-parallel #(do (start! local %) (replace-failed-disk! local %)) nodes)
      :replace-node (replace! local node))))

(defn- stop-all! [{:keys [processes last-node] :as local}]
  (kill! local (keys @processes))
  (run! #(archive-console! local %) (range 1 (inc @last-node))))

(defrecord Local [home work isolated? bridged? transport rack faketime subnet first-node
                  event-loops members last-node processes partitions stutters]
  cluster/Cluster
  (nodes [_] @members)
  (portals [this node] {:iscsi (.portal (dev this) node) :nvme (.nvmePort (dev this) node)})
  (request [this node method path body] (http/request (.apiUrl (dev this) node) method path body))
  (logs [this]
    (stop-all! this)
    (into (sorted-map) (for [node (range 1 (inc @last-node))]
                         [node (slurp (log-file this node))])))
  (unsupported [this] (missing isolated? transport (some? (:witness this))))
  (inject! [this fault] (inject this fault))
  (undo! [this fault] (undo this fault))
  (close! [this]
    (stop-all! this)
    (some-> ^Rack rack .close)
    (delete-tree! work)))

(defn- found! [{:keys [last-node witness subnet first-node transport] :as local}]
  (apply dev! local nil "--no-start" "--nodes" (str @last-node) "--devices" devices
         "--address" (str subnet first-node) "--port-offset" (str port-offset)
         (concat (when (= :ucx transport) ["--transport" "ucx"]) (when witness ["--sites" "east,west"])))
  (concurrent/in-parallel #(do (prepare-server! local %) (start! local %)) (range 1 (inc @last-node)))
  (.start (dev local nil ["--nodes" (str @last-node)])))

(defn open
  "Starts a cluster of the build in `home`. Its data is in `directory` until it is closed.
  Only what the kinds of fault in `primitives` need is set up. Asking for the logs stops the nodes.
  With `sites?`, it has a witness besides its `nodes`."
  [{:keys [home directory isolated? transport event-loops nodes sites? primitives]}]
  (let [work (.getAbsoluteFile (io/file directory "work"))
        _ (.mkdirs work)
        ;; No discards: replaying that of a full disk's filler would write it as zeros.
        rack (when (some #{:power-loss :full-disk :hung-disk} primitives)
               (Rack. (.toPath (io/file work "cluster")) disk-bytes "nodiscard"))
        bridged? (and isolated? (not= :ucx transport))
        loopback (format "127.66.%d." (mod (.pid (ProcessHandle/current)) 256))
        local (map->Local {:home (io/file home) :work work
                           :isolated? isolated? :bridged? bridged? :transport transport :rack rack
                           :faketime (when (some #{:clock-jump} primitives) (faketime-library))
                           :subnet (if bridged? network/subnet loopback)
                           :first-node (if bridged? network/first-node 1)
                           :event-loops event-loops
                           :witness (when sites? (inc nodes))
                           :members (atom (vec (range 1 (inc nodes))))
                           :last-node (atom (if sites? (inc nodes) nodes))
                           :processes (atom {}) :partitions (atom {}) :stutters (atom {})})]
    (try
      (when isolated? (network/create!))
      (when sites? (network/add-sites! (System/getProperty "ashlar.home")))
      (found! local)
      local
      (catch Throwable e
        (cluster/close! local)
        (throw e)))))
