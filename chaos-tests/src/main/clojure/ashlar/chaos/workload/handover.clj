(ns ashlar.chaos.workload.handover
  "An API client moves one volume from host to host, as a VM platform does: it unmaps the volume,
  and maps it to a new host once that is confirmed. The last few hosts keep reading and writing one
  block through every node, whether they are mapped or not."
  (:require [ashlar.chaos.client :as client]
            [ashlar.chaos.cluster :as cluster]
            [ashlar.chaos.generator :as generator]
            [ashlar.chaos.scratch :as scratch]
            [ashlar.chaos.workload.blocks :as blocks])
  (:import (java.util Random)))

(def ^:private slots
  "How many hosts are active, including the one that is mapped. Their protocols alternate."
  4)

(defn- mapping-path [{:keys [volume]} host-name]
  (str "/v1/hosts/" host-name "/volumes/" (:name volume)))

(defn- map-new-host!
  "A host whose mapping is indeterminate is never used, since it could be mapped at any later time."
  [process {{:keys [cluster scratch] :as env} :env :keys [volume hosts slot mapped counter] :as state}
   random]
  (let [protocol (if (and (odd? @slot) (client/nvme? env)) :nvme :iscsi)
        host-name (scratch/host-name scratch protocol (str "handover-" (swap! counter inc)))
        node (generator/pick random (cluster/nodes cluster))]
    (when (cluster/try-call cluster node :post "/v1/hosts" {:name host-name})
      (let [outcome (process {:f :map :value {:host host-name}}
                             #(client/request! cluster random :put (mapping-path state host-name) {}
                                               (fn [mapping] {:lun (:lun mapping)})))]
        (when (= :ok (:type outcome))
          (when-let [retired (@hosts @slot)]
            (cluster/try-call cluster node :delete (str "/v1/hosts/" (:id retired))))
          (swap! hosts assoc @slot
                 (client/attach env protocol host-name {(:name volume) (:lun outcome)}))
          (swap! slot #(mod (inc %) slots))
          (reset! mapped host-name))))))

(defn- unmap! [process {{:keys [cluster]} :env :keys [mapped] :as state} random]
  (let [outcome (process {:f :unmap :value {:host @mapped}}
                         #(client/request! cluster random :delete (mapping-path state @mapped) nil
                                           (fn [_] {})))]
    (when (or (= :ok (:type outcome)) (= "not_found" (:error outcome)))
      (reset! mapped nil))))

(defn- administrator [{:keys [mapped] :as state}]
  (fn [process random]
    (when @mapped (unmap! process state random))
    (when-not @mapped (map-new-host! process state random))))

(defn- as-probe
  "Records a host's calls under names that the progress checker ignores: most are meant to fail."
  [process host]
  (fn [operation perform]
    (process (merge (update operation :f {:read :probe-read :write :probe-write})
                    (client/attributes host))
             #(let [completion (perform)]
                (cond-> completion (:unmapped? completion) (dissoc :hard-error?))))))

(defn- prober [{:keys [hosts register counter]} slot]
  (let [previous (atom nil)]
    (fn [process ^Random random]
      (when-let [host (@hosts slot)]
        (when-not (identical? host @previous)
          (some-> @previous client/disconnect)
          (reset! previous host))
        (when (zero? (.nextInt random 3))
          (client/select-path host (.nextInt random 1000)))
        (if (.nextBoolean random)
          (blocks/write! (as-probe process host) host register (swap! counter inc))
          (blocks/read! (as-probe process host) host register))))))

(defn- final-read! [{:keys [hosts mapped register] :as state} process]
  ((administrator state) process (Random.))
  (if-let [host (first (filter #(= @mapped (:id %)) (vals @hosts)))]
    (blocks/read! (as-probe process host) host register)
    {:type :fail}))

(defn open [{:keys [scratch] :as env}]
  (let [volume (scratch/create-volume! scratch "handover" {:size "1MiB"})
        state {:env env :volume volume :register {:key 0 :volume volume :sector 0 :length 4096}
               :hosts (atom {}) :slot (atom 0) :mapped (atom nil) :counter (atom 0)}]
    {:volumes [volume]
     :workers (cons {:millis 1500 :step (administrator state)}
                    (for [slot (range slots)] {:millis 100 :step (prober state slot)}))
     :final {:reads [(partial final-read! state)]}}))
