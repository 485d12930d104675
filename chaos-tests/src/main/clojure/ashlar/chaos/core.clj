(ns ashlar.chaos.core
  "One run: workloads and faults against a cluster, and then its final state.

  A workload is a function of the environment that creates its volumes and hosts, and returns

    :volumes  its volumes with data, which faults move, snapshot and clone
    :workers  each {:host :millis :step}. A thread calls (step process random) again and again,
              on average every so many milliseconds; see `ashlar.chaos.history/process`
    :final    {:host :reads}: functions of a process, each called after the faults until it is :ok"
  (:require [ashlar.chaos.client :as client]
            [ashlar.chaos.cluster :as cluster]
            [ashlar.chaos.coding :as coding]
            [ashlar.chaos.concurrent :as concurrent]
            [ashlar.chaos.generator :as generator]
            [ashlar.chaos.history :as history]
            [ashlar.chaos.links :as links]
            [ashlar.chaos.nemesis :as nemesis]
            [ashlar.chaos.paths :as paths]
            [ashlar.chaos.promises :as promises]
            [ashlar.chaos.replicas :as replicas]
            [ashlar.chaos.reports :as reports]
            [ashlar.chaos.scratch :as scratch]
            [ashlar.chaos.splits :as splits]
            [ashlar.chaos.workload.admin :as admin]
            [ashlar.chaos.workload.cached :as cached]
            [ashlar.chaos.workload.clone :as clone]
            [ashlar.chaos.workload.handover :as handover]
            [ashlar.chaos.workload.large :as large]
            [ashlar.chaos.workload.register :as register]
            [ashlar.chaos.workload.snapshot :as snapshot]
            [ashlar.chaos.workload.transfer :as transfer])
  (:import (java.util Random)))

(def workloads
  (array-map :register register/open :transfer transfer/open :snapshot snapshot/open
             :admin admin/open :handover handover/open :large large/open :cached cached/open
             :clone clone/open))

(defn- process [{:keys [recorder]} workload host]
  (history/process recorder (merge {:workload workload} (some-> host client/attributes))))

(defn- guarded
  "Calls `f`. A failure is noted as a problem of the run, and ends the faults."
  [{:keys [problems stop say]} what f]
  (try
    (f)
    (catch Throwable e
      (let [problem (str what ": " (if (ex-data e) (ex-message e) e))]
        (say problem)
        (swap! problems conj problem)
        (deliver stop true)
        nil))))

(defn- start-workers! [env opened seed done]
  (let [seeds (Random. (long seed))]
    (vec (for [[workload {:keys [workers]}] opened
               {:keys [host millis step]} workers
               :let [random (Random. (.nextLong seeds))
                     process (process env workload host)]]
           (future
             (guarded env (str "workload " (name workload))
                      #(while (not (deref done (.nextLong random (* 2 (long millis))) false))
                         (step process random))))))))

(defn- final-reads! [env opened]
  (doseq [[workload {{:keys [host reads]} :final}] opened
          :let [process (process env workload host)]
          read! reads]
    (concurrent/wait-for (str "a final read of workload " (name workload)) 60
                         #(let [completion (read! process)]
                            (or (= :ok (:type completion)) (:hard-error? completion))))))

(defn- may-kill?
  "The nodes of a deployed cluster are killed only on request."
  [{:keys [inventory faults]}]
  (or (nil? inventory) (some #{:kill} faults)))

(defn- test-promise!
  "Stops the nodes that `promised` finds, if any, reads the hosts' blocks, and lets the cluster heal."
  [{:keys [cluster interrupted] :as env} opened {:keys [seed] :as options} promised]
  (when-let [stop (and (may-kill? options) (not (realized? interrupted)) (promised cluster seed))]
    (promises/test! env stop (for [[workload {{:keys [host reads]} :final}] opened
                                   :when host
                                   :let [process (process env workload host)]
                                   read! reads]
                               #(read! process))))
  (nemesis/await-health! cluster interrupted))

(defn- inject-faults!
  "Returns when the time is up, and the cluster has healed or agrees to the stop of a node."
  [{:keys [cluster stop interrupted say] :as env} {:keys [seed minutes faults] :as options}]
  (future (deref interrupted (long (* minutes 60000)) nil)
          (deliver stop true))
  (guarded env "fault" #(nemesis/run-episodes! env (generator/episodes seed faults)))
  (say "the faults have ended")
  (when-not (and (may-kill? options)
                 (concurrent/poll 60 #(or (realized? interrupted) (promises/ok-to-stop cluster seed))))
    (nemesis/await-health! cluster interrupted)))

(defn- observing-links
  "Calls `f`. In a run on UCX, notes the state of the links before, during and after the call."
  [{:keys [cluster interrupted links]} {:keys [transport]} f]
  (if (= :ucx transport)
    (let [done (promise)
          before (links/settled cluster interrupted)
          during (links/watch cluster done)]
      (try
        (f)
        (finally (deliver done true)))
      (let [observed {:before before :during @during :after (links/settled cluster interrupted)}]
        (when-not (realized? interrupted)
          (reset! links observed))))
    (f)))

(defn- await-catch-up! [{:keys [cluster interrupted say]}]
  (say (str "a replica is out of sync again; health: "
            (mapv :message (:conditions (cluster/ask cluster "/v1/health")))))
  (nemesis/await-health! cluster interrupted))

(defn- exercise!
  "Runs the workloads and the faults. Returns the final state of the replicas."
  [{:keys [cluster interrupted say] :as env} {:keys [seed faults code] :as options}]
  (some->> code (coding/enable! cluster))
  (let [opened (mapv (fn [workload] [workload ((workloads workload) env)]) (:workloads options))
        env (assoc env :volumes (mapcat (comp :volumes second) opened))
        done (promise)
        encoded (when code (coding/watch cluster done))
        workers (start-workers! env opened seed done)]
    (say "the workloads are running")
    (try
      (observing-links env options #(inject-faults! env options))
      (finally
        (deliver done true)
        (concurrent/join workers)))
    (if (realized? interrupted)
      {:error "the run was interrupted"}
      (do (some-> encoded deref coding/outcome say)
          (test-promise! env opened options promises/ok-to-stop)
          (final-reads! env opened)
          (when code (test-promise! env opened options promises/failures-survived))
          (replicas/final-state cluster (:volumes env) (some #{:bit-flip} faults)
                                #(await-catch-up! env))))))

(defn run-test!
  "Runs a test against a healthy cluster, undoes its faults, and deletes its volumes and hosts.
  `options` has the :seed, the :minutes, the :transport, and the kinds of :faults and :workloads.
  Delivering the promise `interrupted` ends the run early. `say` prints a line of progress.

  Returns what `ashlar.chaos.checker/check` takes, with the :problems that kept the run from
  going as planned, and the protocol :violations that hosts have seen."
  [cluster options interrupted say]
  (when-not (concurrent/poll 30 #(cluster/healthy? cluster))
    (throw (ex-info "the cluster is not healthy, so nothing was tested; see 'ashlar status'" {})))
  (let [splits (when (some #{:split} (:faults options)) (splits/create-pools! cluster))
        env {:cluster cluster :splits splits :say say :interrupted interrupted :stop (promise)
             :target (:target (cluster/ask cluster "/v1/status"))
             :scratch (scratch/scratch cluster (:pools splits) say) :paths (paths/open cluster)
             :recorder (history/recorder) :hosts (atom []) :problems (atom []) :links (atom nil)}
        former-job (reports/newest-job cluster)
        ended (promise)
        watched (reports/watch env ended)
        replicas (guarded env "run" #(exercise! env options))
        work (guarded env "jobs" #(reports/final-work env former-job))
        samples (guarded env "health" #(do (deliver ended true) @watched))
        split-outcome (some->> splits (splits/outcome cluster))
        violations (guarded env "hosts" #(mapv str (mapcat client/disconnect @(:hosts env))))]
    (guarded env "paths" #(paths/close! (:paths env)))
    (guarded env "cleanup" #(scratch/delete-all! (:scratch env)))
    {:history (history/events (:recorder env))
     :logs (guarded env "logs" #(cluster/logs cluster))
     :replicas (or replicas {:error "the run did not reach its end"})
     :links @(:links env)
     :splits split-outcome
     :samples samples
     :work work
     :options options
     :violations violations
     :problems @(:problems env)}))
