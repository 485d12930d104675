(ns ashlar.chaos.options
  "The command line of bin/chaos."
  (:require [ashlar.chaos.core :as core]
            [ashlar.chaos.generator :as generator]
            [clojure.string :as str]
            [clojure.tools.cli :as cli]))

(def ^:private minutes-max
  "The history is kept in memory."
  120)

(def ^:private code-widths
  "The codes that survive what the faults may add up to, with the nodes that they need."
  {"4+2" 6 "2+2" 4})

(defn usage-error [message]
  (ex-info message {:usage? true}))

(defn- names [kinds]
  (str/join ", " (map name kinds)))

(defn- parse-kinds [text]
  (vec (distinct (map (comp keyword str/trim) (str/split text #"," -1)))))

(defn- among [known]
  [#(every? (set known) %) (str "choose from " (names known))])

(def ^:private specification
  [[nil "--minutes N" "How long faults are injected; default: 5"
    :parse-fn parse-double
    :validate [#(and % (pos? %) (<= % minutes-max))
               (str "give a number above 0, and at most " minutes-max)]]
   [nil "--seed N" "Repeats the schedule of faults of an earlier run"
    :parse-fn parse-long :validate [some? "give a whole number"]]
   [nil "--faults LIST" "Kinds of fault, separated by commas, or 'none'; default: all"
    :parse-fn #(if (= "none" %) [] (parse-kinds %)) :validate (among (keys generator/faults))]
   [nil "--workloads LIST" "Workloads, separated by commas; default: all"
    :parse-fn parse-kinds :validate (among (keys core/workloads))]
   [nil "--transport NAME" "tcp, or ucx, which also checks that the links use it; default: tcp"
    :parse-fn keyword :validate [#{:tcp :ucx} "choose from tcp, ucx"]]
   [nil "--event-loops N" "Event loops of each local node; default: 4"
    :parse-fn parse-long :validate [#(and % (<= 1 % 64)) "give a whole number from 1 to 64"]]
   [nil "--nodes N" "Nodes of the local cluster; default: 3"
    :parse-fn parse-long :validate [#(and % (<= 3 % 9)) "give a whole number from 3 to 9"]]
   [nil "--sites" "The local cluster has two sites of two servers, 2 ms apart, and a witness 50 ms away"]
   [nil "--code CODE" "Erasure-codes the local cluster's data all the time: 4+2 or 2+2"
    :validate [(comp some? code-widths) "choose from 4+2, 2+2"]]
   [nil "--store DIR" "Where each run gets a directory; default: chaos-tests/target/store"]
   [nil "--build DIR" "The source tree whose build the local cluster runs; default: this one"]
   [nil "--inventory FILE" "Tests a deployed cluster over SSH"]
   [nil "--dry-run" "With --inventory: prints the commands of each fault, and changes nothing"]
   ["-h" "--help" "Shows this text"]])

(defn- help [summary]
  (str/join
   "\n"
   (concat ["Usage: bin/chaos [OPTION...]"
            "Injects faults into a cluster while hosts use it, and checks what they saw."
            ""
            summary
            ""
            "Faults:"]
           (map #(str "  " (names %)) (partition-all 6 (keys generator/faults)))
           ["Workloads:"
            (str "  " (names (keys core/workloads)))
            ""
            "Exit codes: 0 valid, 1 invalid, 2 usage error, 3 unknown. See docs/chaos.md."])))

(defn parse
  "The options with their defaults, or {:help text}. Throws a usage error."
  [args]
  (let [{:keys [options arguments errors summary]} (cli/parse-opts args specification)
        {:keys [inventory dry-run build event-loops nodes code sites faults]} options]
    (cond
      (:help options) {:help (help summary)}
      errors (throw (usage-error (first errors)))
      (seq arguments) (throw (usage-error (str "unexpected argument: " (first arguments))))
      (and dry-run (not inventory)) (throw (usage-error "--dry-run needs --inventory"))
      (and build inventory) (throw (usage-error "give either --build or --inventory"))
      (and event-loops inventory) (throw (usage-error "--event-loops is for the local cluster; set eventLoops in the deployed nodes' configuration"))
      (and (or nodes code) inventory) (throw (usage-error "--nodes and --code are for the local cluster"))
      (and sites (or inventory nodes code)) (throw (usage-error "--sites excludes --inventory, --nodes and --code"))
      (and (not sites) (some generator/of-site? faults)) (throw (usage-error "the faults of a site need --sites"))
      (and code (< (or nodes 3) (code-widths code)))
      (throw (usage-error (str "--code " code " needs --nodes " (code-widths code) " or more")))
      :else (merge {:minutes 5
                    :seed (long (rand-int Integer/MAX_VALUE))
                    :faults (if sites (vec (keys generator/faults)) generator/usual-kinds)
                    :workloads (vec (keys core/workloads))}
                   (when-not inventory {:event-loops 4 :nodes (if sites 4 3)})
                   options))))

(defn select-faults
  "The options with the :faults that a cluster supports, and the others as :skipped {kind reason}.
  `unsupported` is what `ashlar.chaos.cluster/unsupported` returns."
  [{:keys [faults] :as options} unsupported]
  (let [reason #(unsupported (:primitive (generator/faults %)))
        supported (filterv (complement reason) faults)]
    (when (and (seq faults) (empty? supported))
      (throw (usage-error (str "none of these faults can be injected; " (name (first faults)) ": "
                               (reason (first faults))))))
    (assoc options
           :faults supported
           :skipped (into (sorted-map) (map (juxt identity reason)) (filter reason faults)))))
