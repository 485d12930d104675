(ns ashlar.chaos.workload.register
  "Hosts of both protocols write unique values to the same blocks, and read them. One of the two
  volumes is encrypted.

  A host's retry can take effect a second time, after another host's write. That is correct for a
  disk but not for a register, so a block has one writer at a time, until a write of that writer
  is acknowledged."
  (:require [ashlar.chaos.client :as client]
            [ashlar.chaos.generator :as generator]
            [ashlar.chaos.scratch :as scratch]
            [ashlar.chaos.workload.blocks :as blocks])
  (:import (java.util Random)))

(def ^:private chunks 32)
(def ^:private chunk-bytes 65536)

(def ^:private layout
  "[sector bytes] in each chunk: whole 4 KiB blocks, and two sectors that share a block."
  [[0 4096] [8 512] [9 512] [16 4096]])

(defn- registers [label volume]
  (for [chunk (range chunks)
        [offset length] layout
        :let [sector (+ (* chunk (quot chunk-bytes client/sector-bytes)) offset)]]
    {:key [label sector] :volume volume :sector sector :length length}))

(defn- choose
  "Mostly one of a few hot registers. The others keep their values for long, which shows losses."
  [^Random random {:keys [hot all]}]
  (generator/pick random (if (< (.nextInt random 100) 85) hot all)))

(defn- writer [{:keys [claimed counter] :as shared} host]
  (let [unacknowledged (atom nil)
        claim (fn [{:keys [key] :as register}]
                (when-not (contains? (first (swap-vals! claimed conj key)) key) register))]
    (fn [process ^Random random]
      (when (zero? (.nextInt random 50))
        (client/select-path host (.nextInt random 1000)))
      (if-let [register (when (.nextBoolean random)
                          (or @unacknowledged (claim (choose random shared))))]
        (if (= :ok (:type (blocks/write! process host register (swap! counter inc))))
          (do (reset! unacknowledged nil)
              (swap! claimed disj (:key register)))
          (reset! unacknowledged register))
        (blocks/read! process host (choose random shared))))))

(defn- reader
  "Returns to one path for every read, so that a node that is cut off keeps being asked. It keeps
  to one volume: reads of a volume that the node does not own would only time out."
  [shared host path volume]
  (let [own (update-vals (select-keys shared [:hot :all])
                         (partial filterv #(= volume (:volume %))))]
    (fn [process random]
      (client/select-path host path)
      (blocks/read! process host (choose random own)))))

(defn open [{:keys [scratch paths] :as env}]
  (let [labels ["a" "b"]
        settings {:bytes (* chunks chunk-bytes) :chunkBytes chunk-bytes}
        volumes [(scratch/create-volume! scratch "register-a" settings)
                 (scratch/create-encrypted-volume! scratch "register-b" settings)]
        all (vec (mapcat registers labels volumes))
        shared {:all all :hot (vec (take-nth 21 all)) :claimed (atom #{}) :counter (atom 0)}
        iscsi (client/iscsi-host env "register" volumes)
        impatient (client/iscsi-host env "register-impatient" volumes :impatient? true)
        writers (into [iscsi impatient impatient (client/nvme-host env "register-nvme" volumes :events? true)]
                      (for [n (range 4)]
                        (client/nvme-host env (str "register-nvme" n) volumes
                                          :events? (even? n) :impatient? true)))]
    {:volumes volumes
     :workers (into (mapv (fn [host] {:host host :millis 50 :step (writer shared host)}) writers)
                    (for [path (range (min 5 (count paths)))
                          [label volume] (map vector labels volumes)
                          :let [host (client/nvme-host env (str "reader" path label) [volume]
                                                       :impatient? true)]]
                      {:host host :millis 100 :step (reader shared host path volume)}))
     :final {:host iscsi :reads (for [register all] #(blocks/read! % iscsi register))}}))
