(ns ashlar.chaos.workload.cached
  "Hosts write to a volume with `replicated` durability, read it, and flush it now and then. A block
  has one writer, whose values increase."
  (:require [ashlar.chaos.client :as client]
            [ashlar.chaos.generator :as generator]
            [ashlar.chaos.scratch :as scratch]
            [ashlar.chaos.workload.blocks :as blocks])
  (:import (java.util Random)))

(def ^:private chunks 16)
(def ^:private chunk-bytes 65536)

(defn- registers [volume offset]
  (vec (for [chunk (range chunks)
             :let [sector (+ (* chunk (quot chunk-bytes client/sector-bytes)) offset)]]
         {:key sector :volume volume :sector sector :length 4096})))

(defn- step [host own all]
  (let [counter (atom 0)]
    (fn [process ^Random random]
      (if (.nextBoolean random)
        (blocks/write! process host (generator/pick random own) (swap! counter inc))
        (blocks/read! process host (generator/pick random all))))))

(defn open [{:keys [scratch] :as env}]
  (let [volume (scratch/create-volume! scratch "cached"
                                       {:size "1MiB" :chunkBytes chunk-bytes :durability "replicated"})
        iscsi (client/iscsi-host env "cached" [volume])
        nvme (client/nvme-host env "cached-nvme" [volume] :events? true)
        owned [(registers volume 0) (registers volume 8)]
        all (into [] cat owned)
        flush! (fn [process _] (process {:f :flush :value nil} #(client/flush! iscsi volume)))]
    {:volumes [volume]
     :workers (conj (mapv (fn [host own] {:host host :millis 60 :step (step host own all)})
                          [iscsi nvme] owned)
                    {:host iscsi :millis 3000 :step flush!})
     :final {:host iscsi :reads (for [register all] #(blocks/read! % iscsi register))}}))
