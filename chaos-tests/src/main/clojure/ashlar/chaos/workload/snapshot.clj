(ns ashlar.chaos.workload.snapshot
  "One host writes to the blocks of two volumes in turn. Meanwhile snapshots of both are taken,
  read through the API, read again later, and deleted."
  (:require [ashlar.chaos.client :as client]
            [ashlar.chaos.generator :as generator]
            [ashlar.chaos.scratch :as scratch]
            [ashlar.chaos.workload.blocks :as blocks])
  (:import (java.util Arrays)))

(def ^:private chunks 4)
(def ^:private chunk-bytes 65536)
(def ^:private read-bytes (* chunks chunk-bytes))
(def ^:private snapshots-kept 4)

(defn- writer
  "Stays at a block until a write to it is acknowledged."
  [host registers]
  (let [position (atom 0)
        counter (atom 0)]
    (fn [process _]
      (let [register (nth registers (mod @position (count registers)))]
        (when (= :ok (:type (blocks/write! process host register (swap! counter inc))))
          (swap! position inc))))))

(defn- values
  "The registers' values in the beginning of their volume. No data means zeros."
  [registers data]
  (let [^bytes data (or data (byte-array read-bytes))]
    (into {} (for [{:keys [key sector length] :as register} registers
                   :let [from (* sector client/sector-bytes)]]
               [key (blocks/decode register
                                   (Arrays/copyOfRange data (int from) (int (+ from length))))]))))

(defn- read-snapshot
  "The completion of reading a snapshot that was acknowledged, and so must exist."
  [{:keys [cluster registers]} random snapshot]
  (let [parts (for [[volume own] (group-by (comp :name :volume) registers)
                    :let [path (str (scratch/snapshot-path volume snapshot)
                                    "/data?length=" read-bytes)]]
                (client/request! cluster random :get path nil #(hash-map :values (values own %))))]
    (if-let [failed (first (remove #(= :ok (:type %)) parts))]
      (cond-> failed (= "not_found" (:error failed)) (assoc :hard-error? true))
      {:type :ok :value {:name snapshot :values (into {} (map :values) parts)}})))

(defn- read-snapshot! [process state random snapshot]
  (process {:f :read-snapshot :value {:name snapshot}} #(read-snapshot state random snapshot)))

(defn- take-snapshot! [process {:keys [cluster volumes counter kept unwanted] :as state} random]
  (let [snapshot (str "s" (swap! counter inc))
        body {:volumes (map :name volumes) :name snapshot}
        outcome (process {:f :snapshot :value {:name snapshot}}
                         #(client/request! cluster random :post "/v1/snapshots" body (fn [_] {})))
        discard (fn [snapshot]
                  (swap! unwanted into (map #(scratch/snapshot-path (:name %) snapshot)) volumes))]
    (case (:type outcome)
      :ok (do (swap! kept conj snapshot)
              (read-snapshot! process state random snapshot))
      :info (discard snapshot)
      :fail nil)
    (when (> (count @kept) snapshots-kept)
      (let [victim (generator/pick random @kept)]
        (swap! kept disj victim)
        (discard victim)))))

(defn- delete-unwanted! [process {:keys [cluster unwanted]} random]
  (doseq [path (take 4 @unwanted)
          :let [outcome (process {:f :delete-snapshot :value {:path path}}
                                 #(client/request! cluster random :delete path nil (fn [_] {})))]
          :when (or (= :ok (:type outcome)) (= "not_found" (:error outcome)))]
    (swap! unwanted disj path)))

(defn- administrator [{:keys [kept] :as state}]
  (fn [process random]
    (take-snapshot! process state random)
    (when (seq @kept)
      (read-snapshot! process state random (generator/pick random @kept)))
    (delete-unwanted! process state random)))

(defn open [{:keys [cluster scratch] :as env}]
  (let [labels ["a" "b"]
        volumes (mapv #(scratch/create-volume! scratch (str "snapshot-" %)
                                               {:size "1MiB" :chunkBytes chunk-bytes})
                      labels)
        registers (vec (for [chunk (range chunks)
                             [label volume] (map vector labels volumes)
                             :let [sector (* chunk (quot chunk-bytes client/sector-bytes))]]
                         {:key [label sector] :volume volume :sector sector :length 4096}))
        host (client/nvme-host env "snapshot" volumes :events? true)
        state {:cluster cluster :volumes volumes :registers registers
               :counter (atom 0) :kept (atom (sorted-set)) :unwanted (atom #{})}]
    {:volumes volumes
     :workers [{:host host :millis 40 :step (writer host registers)}
               {:millis 1500 :step (administrator state)}]
     :final {:host host :reads (for [register registers] #(blocks/read! % host register))}}))
