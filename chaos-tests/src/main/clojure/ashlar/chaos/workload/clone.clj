(ns ashlar.chaos.workload.clone
  "One client takes volumes through their life, in rounds: it writes, clones, flattens, rolls back and
  moves them to another pool, and reads them meanwhile. Each step is repeated until it has succeeded,
  and names what it creates, so that a repetition changes nothing."
  (:require [ashlar.chaos.client :as client]
            [ashlar.chaos.cluster :as cluster]
            [ashlar.chaos.scratch :as scratch]
            [ashlar.chaos.workload.blocks :as blocks])
  (:import (java.util Arrays Random)))

(def ^:private chunk-bytes 65536)
(def ^:private block-bytes 4096)
(def ^:private volume-bytes (* 2 chunk-bytes))
(def ^:private used-blocks [0 1 2 3 16 17 18 19])

(defn- register
  "Clones have their source's contents, so the address in a block names no volume."
  [block]
  {:volume {:id 0} :sector (* block (quot block-bytes client/sector-bytes)) :length block-bytes})

(defn- values [^bytes data]
  (into {} (for [block used-blocks
                 :let [from (* block block-bytes)
                       value (blocks/decode (register block)
                                            (Arrays/copyOfRange data (int from) (int (+ from block-bytes))))]
                 :when (not= 0 value)]
             [block value])))

(defn- round
  "The steps of one round. The end of the flatten lets the source's later writes be merged into the
  layers that the clone has used."
  [{:keys [scratch counter]} ^Random random]
  (let [[source clone] (repeatedly 2 #(scratch/qualified scratch (str "clone-" (swap! counter inc))))
        write (fn [volume]
                {:f :write-block :volume volume :value (swap! counter inc)
                 :block (nth used-blocks (.nextInt random (count used-blocks)))})
        read (fn [volume] {:f :read-volume :volume volume})
        remove-snapshot (fn [name] {:f :remove-snapshot :volume source :name name})]
    [{:f :create-volume :volume source} {:f :attach :volume source}
     (write source) (write source) {:f :take-snapshot :volume source :name "first"} (write source)
     {:f :clone :volume clone :source source} {:f :attach :volume clone}
     (write source) (write source) {:f :take-snapshot :volume source :name "later"} (write clone)
     {:f :flatten :volume clone} {:f :await-job :volume clone} (read clone) (read source)
     {:f :roll-back :volume source :name "first"} (read source) (write source)
     {:f :move-pool :volume source} (write source) {:f :await-job :volume source}
     (read source) (read clone)
     {:f :remove-volume :volume clone}
     (remove-snapshot "replaced") (remove-snapshot "later") (remove-snapshot "first")
     {:f :remove-volume :volume source}]))

(defn- request
  "The method, path and body of a step, and the errors that mean that an earlier attempt succeeded."
  [{:keys [pool host-name]} {:keys [f volume source name]}]
  (case f
    :create-volume [:post "/v1/volumes" {:name volume :bytes volume-bytes :chunkBytes chunk-bytes} #{"exists"}]
    :attach [:put (str "/v1/hosts/" host-name "/volumes/" volume) {} #{}]
    :take-snapshot [:post "/v1/snapshots" {:volumes [volume] :name name} #{"exists"}]
    :clone [:post (str "/v1/volumes/" source "/clone") {:name volume} #{"exists"}]
    :roll-back [:post (str (scratch/snapshot-path volume name) "/rollback?assumeDetached=true")
                {:keep "replaced"} #{"exists"}]
    :flatten [:post "/v1/jobs" {:kind "FLATTEN" :volume volume} #{"exists" "invalid"}]
    :move-pool [:post "/v1/jobs" {:kind "MOVE_POOL" :volume volume :pool pool} #{"exists" "invalid"}]
    :remove-snapshot [:delete (scratch/snapshot-path volume name) nil #{"not_found"}]
    :remove-volume [:delete (scratch/volume-deletion-path volume) nil #{"not_found"}]))

(defn- administer! [{:keys [cluster] :as state} random step]
  (let [[method path body repeated?] (request state step)
        completion (client/request! cluster random method path body #(select-keys % [:lun]))]
    (if (repeated? (:error completion)) {:type :ok} completion)))

(defn- perform! [{:keys [host] :as state} random {:keys [f volume block value] :as step}]
  (case f
    :write-block (client/write! @host {:name volume} (:sector (register block))
                                (blocks/encode (register block) value))
    :read-volume (client/read! @host {:name volume} 0 volume-bytes #(hash-map :blocks (values %)))
    (administer! state random step)))

(defn- attach!
  "Logs in again, with the LUNs of the volumes that are attached so far."
  [{:keys [env host host-name luns]} volume lun]
  (some-> @host client/disconnect)
  (reset! host (client/attach env :iscsi host-name (swap! luns assoc volume lun))))

(defn- has-open-job? [{:keys [cluster]} volume]
  (let [jobs (cluster/ask cluster "/v1/jobs")]
    (or (nil? jobs)
        (some #(and (= volume (:volume %)) (= "RUNNING" (:state %))) jobs))))

(defn- attempt!
  "Returns whether the step is done. While a job runs, its volume is read."
  [{:keys [host] :as state} process ^Random random {:keys [f volume] :as step}]
  (when (and @host (zero? (.nextInt random 4)))
    (client/select-path @host (.nextInt random 1000)))
  (if (= :await-job f)
    (and (attempt! state process random {:f :read-volume :volume volume})
         (not (has-open-job? state volume)))
    (let [completion (process {:f f :value (dissoc step :f)} #(perform! state random step))]
      (when (and (= :attach f) (:lun completion))
        (attach! state volume (:lun completion)))
      (= :ok (:type completion)))))

(defn- advance! [{:keys [steps] :as state} process random]
  (when (attempt! state process random (first @steps))
    (swap! steps rest)))

(defn- finish-round! [{:keys [steps] :as state} process]
  (while (and (seq @steps) (advance! state process (Random.))))
  {:type (if (seq @steps) :fail :ok)})

(defn open [{:keys [cluster scratch] :as env}]
  (let [state {:env env :cluster cluster :scratch scratch :pool (scratch/create-pool! scratch "moved")
               :host-name (:name (scratch/create-host! scratch :iscsi "clone" []))
               :host (atom nil) :luns (atom {}) :counter (atom 0) :steps (atom [])}]
    {:workers [{:millis 100
                :step (fn [process random]
                        (when (empty? @(:steps state))
                          (reset! (:steps state) (round state random)))
                        (advance! state process random))}]
     :final {:reads [(partial finish-round! state)]}}))
