(ns ashlar.chaos.main
  "bin/chaos. The script passes the repository as the system property ashlar.home, and sets
  ashlar.isolated if it has made private network and mount namespaces."
  (:require [ashlar.chaos.checker :as checker]
            [ashlar.chaos.cluster :as cluster]
            [ashlar.chaos.cluster.local :as local]
            [ashlar.chaos.cluster.ssh :as ssh]
            [ashlar.chaos.core :as core]
            [ashlar.chaos.generator :as generator]
            [ashlar.chaos.nemesis :as nemesis]
            [ashlar.chaos.options :as options]
            [ashlar.chaos.store :as store]
            [clojure.java.io :as io]
            [clojure.string :as str])
  (:import (io.ashlar.systemtests.cluster Goal)
           (java.io File)
           (java.time LocalDateTime LocalTime)
           (java.time.format DateTimeFormatter)))

(def ^:private exit-codes {true 0, false 1, :usage 2, :unknown 3})

(def ^:private pause-goal-seconds 3.0)

(defn- say [text]
  (locking *out*
    (println (.format (LocalTime/now) (DateTimeFormatter/ofPattern "HH:mm:ss")) text)))

(defn- home [] (System/getProperty "ashlar.home" "."))

(defn- make-directory! [{:keys [store]}]
  (let [stamp (.format (LocalDateTime/now) (DateTimeFormatter/ofPattern "yyyyMMdd-HHmmss.SSS"))
        directory (io/file (or store (io/file (home) "chaos-tests" "target" "store")) stamp)]
    (when-not (.mkdirs directory)
      (throw (options/usage-error (str "cannot create " directory "; give another --store"))))
    (.getCanonicalFile directory)))

(defn- skipped-lines [{:keys [skipped]}]
  (for [[reason kinds] (group-by skipped (keys skipped))]
    (str "skipped: " (str/join ", " (map name kinds)) " (" reason ")")))

(defn- dry-run [options]
  (let [deployed (ssh/dry-run (:inventory options))]
    (try
      (let [{:keys [faults seed] :as options} (options/select-faults
                                               options (cluster/unsupported deployed))]
        (doseq [[id kind] (map-indexed vector faults)
                fault (generator/place {:seed seed :faults [{:id id :kind kind :seed seed}]}
                                       (cluster/nodes deployed) nil)]
          (println (str "== " (name kind)))
          (if-let [primitive (nemesis/primitive fault)]
            (do (cluster/inject! deployed primitive)
                (cluster/undo! deployed primitive))
            (println "affects only the scratch volumes and their hosts")))
        (run! println (skipped-lines options))
        true)
      (finally (cluster/close! deployed)))))

(defn- open-local [{:keys [build transport event-loops nodes sites] :as options} directory]
  (let [isolated? (Boolean/getBoolean "ashlar.isolated")
        {:keys [faults]} (options/select-faults options (local/missing isolated? transport sites))]
    (when (and sites (or (not isolated?) (= :ucx transport)))
      (throw (options/usage-error "--sites needs root, the packages iproute2 and python3, and TCP")))
    (say (str "starting a cluster of " nodes " nodes, with " event-loops " event loops each"))
    (local/open {:home (or build (home))
                 :directory directory
                 :isolated? isolated?
                 :transport transport
                 :event-loops event-loops
                 :nodes nodes
                 :sites? sites
                 :primitives (set (keep (comp :primitive generator/faults) faults))})))

(defn- record-run [{:keys [inventory] :as options} directory interrupted]
  (let [tested (if inventory (ssh/open inventory) (open-local options directory))]
    (try
      (let [options (options/select-faults options (cluster/unsupported tested))]
        (say (str "seed " (:seed options) ", results in " directory))
        (run! say (skipped-lines options))
        (core/run-test! tested options interrupted say))
      (finally (cluster/close! tested)))))

(defn- run-test [{:keys [build] :as options} interrupted]
  (when (and build (not (File/.canExecute (io/file build "bin" "ashlar"))))
    (throw (options/usage-error (str "--build: there is no bin/ashlar in " build))))
  (let [directory (make-directory! options)
        run (record-run options directory interrupted)
        _ (say "checking the history")
        results (checker/check run)
        report (store/save! directory run results)]
    (doseq [lines [(checker/summary results)
                   (skipped-lines (:options run))
                   [(str "report: " report)]]
            :when (seq lines)]
      (println)
      (run! println lines))
    (Goal/atMost "chaos: the longest pause with a majority" (:longest-pause results) pause-goal-seconds "s")
    (:valid? results)))

(defn- execute
  "Returns a key of `exit-codes`."
  [args interrupted]
  (try
    (let [options (options/parse args)]
      (cond
        (:help options) (do (println (:help options)) true)
        (:dry-run options) (dry-run options)
        :else (run-test options interrupted)))
    (catch Throwable e
      (binding [*out* *err*]
        (println "chaos:" (if (ex-data e) (ex-message e) (str e))))
      (if (:usage? (ex-data e)) :usage :unknown))))

(defn -main [& args]
  (let [interrupted (promise)
        finished (promise)
        runtime (Runtime/getRuntime)]
    (.addShutdownHook runtime (Thread. (fn []
                                         (when-not (realized? finished)
                                           (say "interrupted; undoing the faults and cleaning up")
                                           (deliver interrupted true)
                                           (.halt runtime @finished)))))
    (deliver finished (exit-codes (execute args interrupted)))
    (flush)
    (System/exit @finished)))
