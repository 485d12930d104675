(ns ashlar.chaos.nemesis
  "Carries out the generator's episodes, and records each fault in the history."
  (:require [ashlar.chaos.client :as client]
            [ashlar.chaos.cluster :as cluster]
            [ashlar.chaos.concurrent :as concurrent]
            [ashlar.chaos.generator :as generator]
            [ashlar.chaos.history :as history]
            [ashlar.chaos.paths :as paths]
            [ashlar.chaos.replicas :as replicas]
            [ashlar.chaos.scratch :as scratch]
            [ashlar.chaos.splits :as splits]
            [clojure.string :as str])
  (:import (io.ashlar.systemtests.multipath StallingLink)
           (java.util Random)))

(defn- jump-seconds [{:keys [seed]}]
  (generator/pick (Random. (long seed)) [-86400 -3600 -30 30 3600 86400]))

(defn primitive
  "The fault as the cluster knows it; nil if the cluster has no part in it."
  [{:keys [kind] :as fault}]
  (when-let [primitive-kind (:primitive (generator/faults kind))]
    (cond-> (assoc (select-keys fault [:id :nodes :cuts :seed]) :kind primitive-kind)
      (= :partition-raft kind) (assoc :raft-only? true)
      (= :partition-data kind) (assoc :data-only? true)
      (= :clock-jump kind) (assoc :seconds (jump-seconds fault)))))

(defn- detail [{:keys [kind cuts] :as fault}]
  (cond
    cuts (str/join ", " (for [[from to] (sort cuts)] (str from " -> " to)))
    (= :clock-jump kind) (format "%+d s" (jump-seconds fault))
    :else ""))

(defn- administer!
  "Sends requests, each [method path body], to random nodes. Other faults may make them fail; what
  they leave behind is deleted with the scratch volumes."
  [{:keys [cluster]} {:keys [seed]} requests]
  (let [random (Random. (long seed))]
    (doseq [[method path body] requests]
      (client/request! cluster random method path body (fn [_] {})))))

(defn- actions
  "[inject undo] for a fault."
  [{:keys [cluster paths scratch splits volumes] :as env} {:keys [id kind nodes seed] :as fault}]
  (let [names (map :name volumes)
        snapshot (str "fault" id)
        administer (fn [requests] #(when (seq names) (administer! env fault requests)))]
    (case kind
      :late-path (let [links (paths/links paths cluster (first nodes))]
                   [#(run! StallingLink/.stall links) #(run! StallingLink/.resume links)])
      :move [(administer (for [volume names]
                           [:post (str "/v1/volumes/" volume "/move") {:node (first nodes)}]))
             (fn [])]
      :snapshot [(administer [[:post "/v1/snapshots" {:volumes names :name snapshot}]])
                 (administer (for [volume names]
                               [:delete (scratch/snapshot-path volume snapshot)]))]
      :delete (let [volume (when (seq names) (generator/pick (Random. (long seed)) names))
                    path (scratch/snapshot-path volume snapshot)
                    clone (scratch/qualified scratch snapshot)]
                [(administer [[:post "/v1/snapshots" {:volumes [volume] :name snapshot}]
                              [:post (str path "/clone") {:name clone}]
                              [:post "/v1/jobs" {:kind "FLATTEN" :volume clone}]])
                 (administer [[:delete (scratch/volume-deletion-path clone)] [:delete path]])])
      :split [#(splits/split! cluster splits (Random. (long seed))) (fn [])]
      [#(cluster/inject! cluster (primitive fault))
       #(do (cluster/undo! cluster (primitive fault))
            (paths/follow-replacements! paths cluster))])))

(defn- note-start! [{:keys [cluster recorder say]} state fault]
  (locking state
    (let [{:keys [active disturbed lost-caches]}
          (swap! state #(-> %
                            (assoc-in [:active (:id fault)] fault)
                            (update :disturbed into (generator/disturbed-nodes fault))
                            (update :lost-caches into (generator/lost-caches fault))))
          value (assoc (select-keys fault [:id :kind :nodes :alone?])
                       :detail (detail fault)
                       :cache-loss? (boolean (and (seq (generator/lost-caches fault))
                                                  (next lost-caches)))
                       :majority? (generator/must-progress? (cluster/nodes cluster)
                                                            (vals active) disturbed))]
      (history/record! recorder {:process :nemesis :type :info :f :start :value value})
      (say (str/trimr (str/join " " [(name (:kind fault)) (str/join "," (:nodes fault))
                                     (:detail value)])))
      value)))

(defn- note-stop! [{:keys [recorder]} state value]
  (locking state
    (swap! state update :active dissoc (:id value))
    (history/record! recorder {:process :nemesis :type :info :f :stop :value value})))

(defn- run-fault! [{:keys [stop] :as env} state {:keys [delay-millis millis] :as fault}]
  (when-not (deref stop delay-millis false)
    (let [fault (assoc fault :id (:last-id (swap! state update :last-id inc)))
          [inject undo] (actions env fault)
          value (note-start! env state fault)]
      (try
        (inject)
        (deref stop millis false)
        (finally
          (undo)
          (note-stop! env state value))))))

(defn- aimed-node [{:keys [cluster volumes]} {:keys [aim]}]
  (case aim
    :owner (some->> volumes first :name (str "/v1/volumes/") (cluster/ask cluster) :owner)
    :leader (:leader (cluster/ask cluster "/v1/status"))
    :any nil))

(defn await-health!
  "Throws unless the cluster becomes healthy, or the promise `enough` is delivered. A node
  that was slow several times in a row is kept out for up to 16 minutes."
  [cluster enough]
  (concurrent/wait-for "the end of all slow conditions, with no fault active" 1200
                       #(or (realized? enough) (not (cluster/names-slow-component? cluster))))
  (concurrent/wait-for "a healthy cluster, with no fault active" 180
                       #(or (realized? enough) (cluster/healthy? cluster))))

(defn- run-episode! [{:keys [cluster stop] :as env} state {:keys [heal-first?] :as episode}]
  (when heal-first?
    (await-health! cluster stop)
    (deref stop 1000 nil)
    (swap! state assoc :disturbed #{} :lost-caches #{}))
  (let [faults (generator/place episode (cluster/nodes cluster) (aimed-node env episode))
        alone? (and heal-first? (= 1 (count faults)))
        loses-disks? (= :lose-disks (:kind (first faults)))]
    ;; With two lost disks, a block that is damaged before or during the rebuild could be the last.
    (when (and loses-disks? (not (realized? stop)))
      (when-not (replicas/scrub! cluster)
        (throw (ex-info "a deep scrub found intact replicas that differ" {})))
      (await-health! cluster stop))
    (concurrent/in-parallel #(run-fault! env state (assoc % :alone? alone?)) faults)
    (when (or loses-disks? (some (comp generator/of-site? :kind) faults))
      (await-health! cluster stop))))

(defn run-episodes!
  "Returns when the promise :stop is delivered and every fault is undone."
  [{:keys [stop] :as env} episodes]
  (let [state (atom {:active {} :disturbed #{} :lost-caches #{} :last-id 0})]
    (doseq [episode episodes :while (not (realized? stop))]
      (run-episode! env state episode))
    @stop))
