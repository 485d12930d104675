(ns ashlar.chaos.workload.large
  "An iSCSI host writes extents of up to 1 MiB, some unaligned and across chunks, to a plain and an
  encrypted volume.

  A large write is not atomic. So an extent has one thread, which reads it only after a write was
  acknowledged. It is then a register: any sector of another write makes the read corrupt."
  (:require [ashlar.chaos.client :as client]
            [ashlar.chaos.generator :as generator]
            [ashlar.chaos.scratch :as scratch]
            [ashlar.chaos.workload.blocks :as blocks])
  (:import (java.util Random)))

(def ^:private settings {:size "4MiB" :chunkBytes (* 1024 1024)})

(def ^:private layout
  "[sector sectors]. Neighbours share a 4 KiB block, and the second and the last span two chunks."
  [[0 1027] [1027 2048] [3075 131] [4096 512] [6016 256]])

(defn- extents [label volume]
  (vec (for [[sector sectors] layout]
         {:key [label sector] :volume volume :sector sector
          :length (* sectors client/sector-bytes)})))

(defn- write! [process {:keys [host counter unacknowledged]} extent]
  (let [completion (blocks/write! process host extent (swap! counter inc))]
    (reset! unacknowledged (when-not (= :ok (:type completion)) extent))
    completion))

(defn- step [{:keys [host own unacknowledged] :as state}]
  (fn [process ^Random random]
    (let [extent (generator/pick random own)]
      (if (or @unacknowledged (.nextBoolean random))
        (write! process state (or @unacknowledged extent))
        (blocks/read! process host extent)))))

(defn- final-read! [process {:keys [host unacknowledged] :as state} extent]
  (let [repeated (some->> @unacknowledged (write! process state))]
    (if @unacknowledged repeated (blocks/read! process host extent))))

(defn open [{:keys [scratch] :as env}]
  (let [volumes [(scratch/create-volume! scratch "large-a" settings)
                 (scratch/create-encrypted-volume! scratch "large-b" settings)]
        host (client/iscsi-host env "large" volumes)
        states (mapv (fn [label volume]
                       {:host host :own (extents label volume)
                        :counter (atom 0) :unacknowledged (atom nil)})
                     ["a" "b"] volumes)]
    {:volumes volumes
     :workers (for [state states] {:host host :millis 1000 :step (step state)})
     :final {:host host
             :reads (for [state states extent (:own state)] #(final-read! % state extent))}}))
