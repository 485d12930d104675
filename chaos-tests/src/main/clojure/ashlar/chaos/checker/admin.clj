(ns ashlar.chaos.checker.admin
  "Linearizability of the creation and deletion of volumes, name by name.

  The workload :admin has these calls:

    :f        invocation   completion :ok     completion :fail that observes the state
    :create   {:name s}    {:name s :id n}    :error \"exists\"
    :delete   {:name s}                       :error \"not_found\"
    :list                  {:names #{s}}

  Names may be reused, and processes may race for one. Values are therefore not unique, and the checker
  searches: it follows the history with every state that some order of the pending calls leads to."
  (:require [ashlar.chaos.calls :as calls]
            [ashlar.chaos.checker.verdict :as verdict]))

(defn- volume-name [call] (:name (calls/argument call)))

(defn- step
  "What a call with a known outcome says of a name: whether it :exists? when the call takes effect, and
  whether the call :changes? that. Nil if it says nothing."
  [name call]
  (cond
    (= :list (calls/f call)) {:exists? (contains? (:names (calls/result call)) name)}
    (calls/ok? call) {:exists? (= :delete (calls/f call)) :changes? true}
    (calls/refused? call "exists") {:exists? true}
    (calls/refused? call "not_found") {:exists? false}))

;; A state is {:exists? boolean, :done #{ids of the pending steps that have taken effect}}. The search
;; maps each state to the fewest indeterminate calls that lead to it: {:create n :delete n}.

(defn- observe
  "An observation that fits now need not wait."
  [state pending]
  (update state :done into (for [[id {:keys [exists? changes?]}] pending
                                 :when (and (not changes?) (= exists? (:exists? state)))]
                             id)))

(defn- successors [[state used] pending available]
  (let [changed (observe (update state :exists? not) pending)
        f (if (:exists? state) :delete :create)]
    (cond-> (for [[id {:keys [exists? changes?]}] pending
                  :when (and changes? (= exists? (:exists? state)) (not ((:done state) id)))]
              [(update changed :done conj id) used])
      (< (used f) (available f)) (conj [changed (update used f inc)]))))

(defn- reachable [states pending available]
  (loop [found {}
         todo (mapv (fn [[state used]] [(observe state pending) used]) states)]
    (when (Thread/interrupted)
      (throw (InterruptedException.)))
    (if-let [[state used :as entry] (peek todo)]
      (if (<= (:create (found state) calls/never) (:create used))
        (recur found (pop todo))
        (recur (assoc found state used) (into (pop todo) (successors entry pending available))))
      found)))

(defn- complete [states id]
  (into {} (for [[state used] states
                 :when ((:done state) id)]
             [(update state :done disj id) used])))

(defn- first-impossible-call [name name-calls]
  (loop [[[position call] & events] (sort-by first (for [call name-calls
                                                          position [(:start call) (:end call)]]
                                                      [position call]))
         states {{:exists? false :done #{}} {:create 0 :delete 0}}
         pending {}
         available {:create 0 :delete 0}]
    (let [id (:start call)]
      (cond
        (nil? call) nil
        (and (= position id) (calls/indeterminate? call))
        (recur events states pending (update available (calls/f call) inc))

        (= position id) (recur events states (into pending (some->> (step name call) (hash-map id))) available)
        (not (pending id)) (recur events states pending available)
        :else (if-let [states (not-empty (complete (reachable states pending available) id))]
                (recur events states (dissoc pending id) available)
                call)))))

(defn- relevant-lists
  "Leaves out the lists that lack the name before anything concerns it, or after the first such list
  that follows everything."
  [lists first-list-after mentions]
  (let [from (reduce min (map :start mentions))
        to (reduce max (map #(if (calls/indeterminate? %) (:start %) (:end %)) mentions))
        to (:start (first-list-after to) to)]
    (filter #(and (< from (:end %)) (<= (:start %) to)) lists)))

(defn- order-anomalies [changes lists]
  (let [by-name (group-by volume-name changes)
        listed (group-by first (for [call lists, name (:names (calls/result call))] [name call]))
        first-list-after (calls/first-ok-after lists)]
    (for [name (distinct (concat (keys by-name) (keys listed)))
          :let [mentions (concat (by-name name) (map second (listed name)))
                name-calls (sort-by :start (concat (by-name name) (relevant-lists lists first-list-after mentions)))
                call (first-impossible-call name name-calls)]
          :when call]
      (verdict/anomaly :not-linearizable
                       (format "Volume %s %s, which no order of the calls before explains."
                               (pr-str name) (if (:exists? (step name call)) "existed" "did not exist"))
                       [call]
                       name-calls))))

(defn- reused-ids [changes]
  (for [[id creations] (group-by (comp :id calls/result) (filter calls/ok? (calls/with-f :create changes)))
        :when (and id (next creations))]
    (verdict/anomaly :id-reused (format "%d volumes got the id %s." (count creations) id) creations [])))

(defn check [all-calls]
  (let [changes (filterv (comp #{:create :delete} calls/f) all-calls)
        lists (filterv calls/ok? (calls/with-f :list all-calls))
        made (count (filter calls/ok? changes))]
    (verdict/of-observed made
                         (format "%,d creations and deletions (%,d made, %,d indeterminate), %,d lists"
                                 (count changes) made (count (filter calls/indeterminate? changes)) (count lists))
                         (concat (order-anomalies changes lists) (reused-ids changes)))))
