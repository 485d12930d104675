(ns ashlar.chaos.checker.space
  "Background work makes no device unwritable. The workloads write far less than a device holds, so
  only the fault :full-disk may do that, on its own node.

  A sample is {:time :devices}, and a device {:node :id :writable :failure :usedBytes}."
  (:require [ashlar.chaos.checker.verdict :as verdict]))

(def ^:private recovery-nanos
  "How long a device may stay unwritable after its file system has space again."
  (* 60 1000000000))

(defn- filled? [faults node time]
  (some (fn [{:keys [kind nodes from to]}]
          (and (= :full-disk kind) (some #{node} nodes) (<= from time) (<= (- time recovery-nanos) to)))
        faults))

(defn check [samples faults]
  (let [readings (for [{:keys [time devices]} samples
                       device devices
                       :when (and (some? (:writable device)) (nil? (:failure device)))]
                   (assoc device :time time))
        unwritable (remove #(or (:writable %) (filled? faults (:node %) (:time %))) readings)]
    (verdict/of-observed
     (count readings)
     (format "%,d readings of devices; the fullest used %,d MiB"
             (count readings) (quot (apply max 0 (keep :usedBytes readings)) (* 1024 1024)))
     (for [[{:keys [node id time]}] (vals (group-by :id unwritable))]
       (verdict/anomaly :device-filled
                        (format "Device %s of node %s refused writes at %.0f s, and no fault had filled it."
                                id node (/ time 1e9)))))))
