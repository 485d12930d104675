(ns ashlar.chaos.generator
  "The schedule of faults, as a function of the seed.

  It is a sequence of episodes. An episode is one fault on a healthy cluster, or several that
  overlap; it ends when all of them are undone. Overlapping episodes may follow each other before
  the cluster has healed."
  (:import (java.util ArrayList Collection Collections Random)))

(def faults
  "Each kind of fault, with the :primitive that it needs from the cluster, the nodes that it has to
  itself (:scope), and the range of seconds for which it lasts."
  (array-map
   :kill              {:primitive :kill :scope :one :seconds [0 8]}
   :kill-all          {:primitive :kill :scope :all :seconds [0 2]}
   :pause             {:primitive :pause :scope :one :seconds [1 10]}
   :slow-node         {:primitive :slow-node :scope :one :seconds [15 30]}
   :restart           {:primitive :restart :scope :one :seconds [0 3]}
   :partition-node    {:primitive :partition :seconds [3 10]}
   :partition-link    {:primitive :partition :seconds [3 10]}
   :partition-one-way {:primitive :partition :seconds [3 10]}
   :partition-raft    {:primitive :partition :seconds [3 10]}
   :partition-data    {:primitive :partition :seconds [5 15]}
   :small-mtu         {:primitive :small-mtu :seconds [5 15]}
   :late-path         {:seconds [4 10]}
   :power-loss        {:primitive :power-loss :scope :one :seconds [0 4]}
   :power-loss-all    {:primitive :power-loss :scope :all :seconds [0 2]}
   :full-disk         {:primitive :full-disk :scope :one :seconds [4 10]}
   :hung-disk         {:primitive :hung-disk :scope :one :seconds [5 15]}
   :bit-flip          {:primitive :bit-flip :scope :first :seconds [1 3]}
   :clock-jump        {:primitive :clock-jump :scope :one :seconds [3 8]}
   :move              {:seconds [1 3]}
   :snapshot          {:seconds [1 4]}
   :delete            {:seconds [1 3]}
   :split             {:primitive :split :seconds [1 3]}
   :lose-disks        {:primitive :lose-disks :scope :two :seconds [0 3]}
   :replace-node      {:primitive :replace-node :scope :not-first :seconds [0 3]}
   :kill-site         {:primitive :kill :scope :site :seconds [8 15]}
   :partition-site    {:primitive :partition :scope :site :seconds [8 15]}
   :partition-sites   {:primitive :partition :scope :site :seconds [8 15]}))

(defn of-site?
  "Whether a kind of fault needs two sites. The servers belong to these in turn, and the witness has the next id."
  [kind]
  (= :site (:scope (faults kind))))

(def usual-kinds (vec (remove of-site? (keys faults))))

(defn- exclusive?
  "Whether a kind of fault uses up all redundancy."
  [kind]
  (or (= :lose-disks kind) (of-site? kind)))

(defn pick [^Random random items]
  (nth (vec items) (.nextInt random (count items))))

(defn shuffled [^Random random items]
  (let [copy (ArrayList. ^Collection (vec items))]
    (Collections/shuffle copy random)
    (vec copy)))

(defn- rounds
  "An endless sequence of kinds, in which each occurs once per round."
  [seed kinds]
  (let [random (Random. (long seed))]
    (mapcat #(shuffled random %) (repeat kinds))))

(defn- fault [^Random random kind delay-millis]
  (let [[least most] (:seconds (faults kind))]
    {:kind kind
     :delay-millis delay-millis
     :millis (.nextLong random (* 1000 (long least)) (* 1000 (long most)))
     :seed (.nextLong random)}))

(defn- episode [^Random random kinds heal-first?]
  ;; A node is destroyed only while the others have all its data.
  (let [kinds (if-let [kind (first (filter exclusive? kinds))]
                [kind]
                (sort-by #(not= :replace-node %) (distinct kinds)))]
    {:faults (vec (map-indexed #(fault random %2 (if (zero? %1) 0 (.nextLong random 4000))) kinds))
     :heal-first? (or heal-first? (= :replace-node (first kinds)) (exclusive? (first kinds)))
     :aim (pick random [:owner :owner :leader :any])
     :seed (.nextLong random)}))

(defn episodes
  "An endless sequence of {:faults [{:kind :delay-millis :millis :seed}] :heal-first? :aim :seed}.
  The first fault hits the node that :aim names: a volume's :owner, the Raft :leader, or :any."
  [seed kinds]
  (let [random (Random. (long seed))
        step (fn step [alone together]
               (lazy-seq
                (let [[first-group more] (split-at (pick random [2 2 3]) together)
                      [second-group more] (split-at (pick random [0 1 2]) more)]
                  (concat [(episode random [(first alone)] true) (episode random first-group true)]
                          (when (seq second-group) [(episode random second-group false)])
                          (step (rest alone) more)))))]
    (when (seq kinds)
      (step (rounds (.nextLong random) kinds) (rounds (.nextLong random) kinds)))))

(defn- cuts [^Random random kind node others]
  (let [both-ways (fn [other] [[node other] [other node]])
        all (mapcat both-ways others)
        inbound (for [other others] [other node])]
    (set (case kind
           :partition-node all
           :partition-raft (pick random [all inbound])
           :partition-data (pick random [all inbound (both-ways (pick random others))])
           :small-mtu (pick random [all all (both-ways (pick random others))])
           :partition-link (both-ways (pick random others))
           :partition-one-way (pick random [inbound
                                            (for [other others] [node other])
                                            [(pick random (both-ways (pick random others)))]])))))

(defn- place-in-site
  "The fault at the site of `node`. If only the link between the sites fails, the second one stops."
  [{:keys [kind] :as fault} nodes node]
  (let [site (filterv #(= (even? %) (or (= :partition-sites kind) (even? node))) nodes)
        others (cond-> (remove (set site) nodes)
                 (= :partition-site kind) (conj (inc (apply max nodes))))]
    (cond-> (assoc fault :nodes site)
      (not= :kill-site kind) (assoc :cuts (set (for [one site other others link [[one other] [other one]]] link))))))

(defn- place-fault
  "The fault with its :nodes, or nil if the nodes that it needs are not free."
  [{:keys [kind seed] :as fault} nodes preferred free]
  (let [random (Random. (long seed))
        {:keys [scope primitive]} (faults kind)
        one (fn [candidates] (some->> (first candidates) vector (assoc fault :nodes)))]
    (case scope
      :one (one free)
      :site (place-in-site fault nodes (first free))
      :two (when (next free) (assoc fault :nodes (vec (sort (take 2 free)))))
      :all (when (= (count free) (count nodes)) (assoc fault :nodes (vec nodes)))
      ;; Damage stays on one node, so that it never adds up to all replicas of a block.
      :first (one (filter #{(first nodes)} free))
      ;; New nodes find the cluster through a founding node.
      :not-first (one (remove #{(first nodes)} free))
      (let [node (or preferred (pick random nodes))
            others (remove #{node} nodes)]
        (cond
          (#{:snapshot :delete :split} kind) (assoc fault :nodes [])
          (not (#{:partition :small-mtu} primitive)) (assoc fault :nodes [node])
          (seq others) (let [chosen (cuts random kind node others)]
                         (assoc fault
                                :cuts chosen
                                :nodes (if (= 1 (count (set (map set chosen))))
                                         (vec (sort (first chosen)))
                                         [node]))))))))

(defn place
  "The faults of an episode with their :nodes, and with :cuts for partitions. `aimed` is the node
  that the episode's :aim stands for, or nil. Faults for which no node is left are dropped."
  [episode nodes aimed]
  (let [order (sort-by #(not= aimed %) (shuffled (Random. (long (:seed episode))) nodes))]
    (first
     (reduce (fn [[placed free] fault]
               (if-let [fault (place-fault fault nodes (when (empty? placed) (first order)) free)]
                 [(conj placed fault)
                  (cond->> free (:scope (faults (:kind fault))) (remove (set (:nodes fault))))]
                 [placed free]))
             [[] order]
             (:faults episode)))))

(defn disturbed-nodes
  "The nodes whose replicas may fall behind because of a fault."
  [{:keys [kind nodes]}]
  (if (#{:late-path :bit-flip :clock-jump :move :snapshot :delete} kind) #{} (set nodes)))

(defn lost-caches
  "The nodes that lose their page cache in a fault."
  [{:keys [kind nodes]}]
  (if (#{:power-loss :power-loss-all :lose-disks :replace-node} kind) (set nodes) #{}))

(defn- confined-to?
  "Whether a fault does nothing worse than the loss of this node would."
  [node {:keys [kind nodes cuts] :as fault}]
  (cond
    (= :full-disk kind) false
    cuts (every? #(some #{node} %) cuts)
    (= :late-path kind) (= [node] nodes)
    :else (every? #{node} (disturbed-nodes fault))))

(defn must-progress?
  "Whether the cluster must serve hosts during these faults. They must amount to the loss of one
  node at most, or be one fault of a site. If three nodes were `disturbed` since the cluster was last
  healthy, that node may have a group's only current replica."
  [nodes active disturbed]
  (and (< (count disturbed) 3)
       (boolean (or (some (comp of-site? :kind) active)
                    (some (fn [node] (every? #(confined-to? node %) active)) nodes)))))
