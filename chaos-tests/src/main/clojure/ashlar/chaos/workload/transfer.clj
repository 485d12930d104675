(ns ashlar.chaos.workload.transfer
  "iSCSI hosts compete to move amounts between the accounts of a ledger, with COMPARE AND WRITE.
  A ledger is one sector, and each of its versions has a unique id."
  (:require [ashlar.chaos.client :as client]
            [ashlar.chaos.generator :as generator]
            [ashlar.chaos.scratch :as scratch]
            [ashlar.chaos.workload.blocks :as blocks])
  (:import (java.nio ByteBuffer)
           (java.util Arrays Random)))

(def ^:private accounts 7)
(def ^:private chunk-bytes 65536)

(def ^:private ledgers
  "Their sectors. The first two share a 4 KiB block, and the third is in another chunk."
  [0 1 128])

(defn encode
  "The id and the balances, repeated to fill a sector."
  ^bytes [{:keys [id balances]}]
  (let [buffer (ByteBuffer/allocate client/sector-bytes)]
    (doseq [number (take (quot client/sector-bytes 8) (cycle (cons id balances)))]
      (.putLong buffer (long number)))
    (.array buffer)))

(defn decode
  "The version, or {:corrupt text}."
  [^bytes data]
  (let [buffer (ByteBuffer/wrap data)
        version {:id (.getLong buffer 0)
                 :balances (mapv #(.getLong buffer (int (* 8 (inc %)))) (range accounts))}
        expected (encode version)]
    (if (Arrays/equals data expected) version (blocks/corrupt data expected))))

(defn- read! [process host volume sector]
  (process {:f :read :value {:key sector}}
           #(client/read! host volume sector client/sector-bytes
                          (fn [data] {:key sector :value (decode data)}))))

(defn- transfer [^Random random old id]
  (let [[from to] (generator/shuffled random (range accounts))
        amount (inc (.nextInt random 100))]
    {:id id :balances (-> (:balances old) (update from - amount) (update to + amount))}))

(defn- step [host volume counter]
  (fn [process random]
    (let [sector (generator/pick random ledgers)
          old (get-in (read! process host volume sector) [:value :value])]
      (when (:id old)
        (let [version (transfer random old (swap! counter inc))]
          (process {:f :transfer :value {:key sector :old old :new version}}
                   #(client/compare-and-write! host volume sector
                                               (encode old) (encode version))))))))

(defn open [{:keys [scratch] :as env}]
  (let [volume (scratch/create-volume! scratch "transfer" {:size "1MiB" :chunkBytes chunk-bytes})
        hosts (mapv #(client/iscsi-host env (str "transfer" %) [volume] :impatient? (pos? %)) (range 3))
        counter (atom 0)]
    {:volumes [volume]
     :workers (for [host hosts] {:host host :millis 150 :step (step host volume counter)})
     :final {:host (first hosts)
             :reads (for [sector ledgers] #(read! % (first hosts) volume sector))}}))
