(ns ashlar.chaos.checker.clone
  "Clones, rollbacks, flattens and pool moves keep their contents. The workload :clone has one call at
  a time, and repeats each until it is :ok, so one sequential model gives every read's result.

    :f              invocation                 completion :ok
    :write-block    {:volume :block :value}
    :read-volume    {:volume}                  {:blocks {block value}}, without the blocks of zeros
    :take-snapshot  {:volume :name}
    :roll-back      {:volume :name}
    :clone          {:volume :source}

  Its other calls change no contents."
  (:require [ashlar.chaos.calls :as calls]
            [ashlar.chaos.checker.verdict :as verdict]))

(defn- step
  "The model has the blocks of each volume under its name, and of each snapshot under [volume name]."
  [model call]
  (let [{:keys [volume block value name source]} (calls/argument call)]
    (case (calls/f call)
      :write-block (assoc-in model [volume block] value)
      :take-snapshot (assoc model [volume name] (model volume))
      :roll-back (assoc model volume (model [volume name]))
      :clone (assoc model volume (model source))
      model)))

(defn check [all-calls]
  (let [done (filterv calls/ok? all-calls)
        count-of #(count (calls/with-f % done))
        anomalies (for [[model call] (map vector (reductions step {} done) done)
                        :when (= :read-volume (calls/f call))
                        :let [volume (:volume (calls/argument call))
                              expected (or (model volume) {})]
                        :when (not= expected (:blocks (calls/result call)))]
                    (verdict/anomaly :wrong-contents
                                     (format "Volume %s should have the blocks %s." volume (pr-str expected))
                                     [call]
                                     done))]
    (verdict/of-observed (count-of :read-volume)
                         (apply format "%,d reads, %,d clones, %,d flattens, %,d rollbacks, %,d pool moves"
                                (map count-of [:read-volume :clone :flatten :roll-back :move-pool]))
                         anomalies)))
