(ns ashlar.chaos.checker.truth
  "What the cluster tells an operator is true.

  A fault with a :promise stops nodes that the cluster said it can do without. The last attempt of each
  call meanwhile must succeed. A call that ends with a :medium-error, which is its volume's name, must
  be followed by a sample of health in which BLOCKS_LOST names that volume."
  (:require [ashlar.chaos.calls :as calls]
            [ashlar.chaos.checker.verdict :as verdict]
            [clojure.string :as str]))

(defn- calls-during [all-calls {:keys [from to]}]
  (filterv #(<= from (calls/start-time %) to) all-calls))

(defn- broken-promises [all-calls {:keys [promise nodes] :as fault}]
  (for [attempts (vals (group-by (juxt calls/workload calls/f (comp :key calls/argument))
                                 (calls-during all-calls fault)))
        :let [call (peek attempts)]
        :when (not (calls/ok? call))]
    (verdict/anomaly :broken-promise
                     (format "Nodes %s were stopped by %s, and a %s failed: %s"
                             (str/join "," nodes) promise (name (calls/f call)) (calls/error call))
                     [call]
                     attempts)))

(defn- reported? [samples volume since]
  (some (fn [{:keys [time conditions]}]
          (and (>= time since)
               (some #(and (= "BLOCKS_LOST" (:code %)) (= (str "volume/" volume) (:subject %))) conditions)))
        samples))

(defn- unreported-losses [failed samples]
  (for [[volume [call]] (group-by (comp :medium-error :completion) failed)
        :when (not (reported? samples volume (calls/start-time call)))]
    (verdict/anomaly :unreported-loss
                     (str "A read of volume " volume " failed with a medium error, and health never named it.")
                     [call]
                     [])))

(defn check [all-calls faults samples]
  (let [promised (filterv :promise faults)
        failed (filterv (comp :medium-error :completion) all-calls)]
    (verdict/of (format "%d promises tested with %,d calls; %d medium errors"
                        (count promised) (count (mapcat #(calls-during all-calls %) promised)) (count failed))
                (concat (mapcat #(broken-promises all-calls %) promised)
                        (unreported-losses failed samples)))))
