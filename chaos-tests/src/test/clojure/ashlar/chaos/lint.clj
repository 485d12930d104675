(ns ashlar.chaos.lint
  "The linter of bin/lint. It reports every warning of the compiler, including reflection; calls with a
  wrong number of arguments; and unused bindings, private vars, aliases and imports. A binding whose name
  begins with _ may be unused. (clj-kondo and Eastwood are in neither Maven Central nor Debian.)"
  (:require [ashlar.chaos.sources :as sources]
            [clojure.string :as str]
            [clojure.tools.analyzer.ast :as ast]
            [clojure.tools.analyzer.jvm :as analyzer]
            [clojure.tools.analyzer.passes :as passes]
            [clojure.tools.analyzer.passes.uniquify :as uniquify]
            [clojure.tools.reader :as reader]
            [clojure.tools.reader.reader-types :as reader-types])
  (:import (java.io StringWriter)))

(defn compiler-warnings [load!]
  (let [warnings (StringWriter.)]
    (binding [*warn-on-reflection* true *err* warnings]
      (load!))
    (remove str/blank? (str/split-lines (str warnings)))))

(defn- read-forms [text]
  (let [in (reader-types/indexing-push-back-reader text)]
    (vec (take-while #(not= ::end %) (repeatedly #(reader/read {:eof ::end} in))))))

(defn- finding [form text]
  {:line (:line (meta form) 1) :text text})

(defn- accepts? [argument-count parameters]
  (let [fixed (count (take-while #(not= '& %) parameters))]
    (if (some #{'&} parameters) (>= argument-count fixed) (= argument-count fixed))))

(defn- wrong-arities [nodes]
  (for [{:keys [op args form] function :fn} nodes
        :let [arglists (when (= :invoke op) (:arglists (meta (:var function))))]
        :when (and (seq arglists) (not-any? #(accepts? (count args) %) arglists))]
    (finding (first form) (format "%s is called with %d arguments" (first form) (count args)))))

(defn- unused-bindings
  "Only symbols of the source have a position. A macro may bind one of them several times."
  [nodes]
  (let [used (set (for [node nodes :when (= :local (:op node))] (:name node)))
        bindings (filter #(and (= :binding (:op %)) (not= :field (:local %)) (:line (meta (:form %)))) nodes)]
    (for [same-symbol (vals (group-by (comp (juxt :line :column) meta :form) bindings))
          :let [form (:form (first same-symbol))]
          :when (not (or (str/starts-with? form "_") (some (comp used :name) same-symbol)))]
      (finding form (str "unused binding " form)))))

(defn- names-used
  "How often the forms mention each name, and each namespace or class before a slash."
  [forms]
  (frequencies
   (for [form (tree-seq any? #(concat (when (coll? %) %) (some-> (meta %) :tag list)) forms)
         :when (symbol? form)]
     (str/replace (or (namespace form) (name form)) #"\.$" ""))))

(defn- declared-names [[_ _ & clauses]]
  (for [[kind & specs] (filter seq? clauses)
        spec (filter coll? specs)
        declared (case kind
                   :require (let [{:keys [as refer]} (apply hash-map (rest spec))]
                              (concat (some-> as list) (when (coll? refer) refer)))
                   :import (rest spec)
                   nil)]
    declared))

(defn- unused-names [[ns-form & forms]]
  (let [used (names-used forms)]
    (concat (for [declared (declared-names ns-form)
                  :when (not (used (str declared)))]
              (finding declared (str "unused alias or import " declared)))
            (for [[name var] (ns-interns *ns*)
                  :when (and (:private (meta var)) (= 1 (used (str name))))]
              {:line (:line (meta var)) :text (str "unused private var " name)}))))

(def ^:private name-locals (passes/schedule #{#'uniquify/uniquify-locals}))

(defn findings
  "The {:line :text} of the flaws in the source of a namespace that is loaded."
  [namespace text]
  (binding [*ns* (the-ns namespace) analyzer/run-passes name-locals]
    (let [forms (read-forms text)
          unused (vec (unused-names forms))]
      (->> (rest forms)
           (map (comp ast/nodes analyzer/analyze))
           (mapcat #(concat (wrong-arities %) (unused-bindings %)))
           (into unused)
           distinct
           (sort-by :line)))))

(defn -main []
  (let [files (sources/files)
        warnings (compiler-warnings #(apply require (map sources/namespace-of files)))
        problems (concat (filter #(str/includes? % "ashlar") warnings)
                         (for [file files
                               {:keys [line text]} (findings (sources/namespace-of file) (slurp file))]
                           (format "chaos-tests/%s:%d: %s" file line text)))]
    (run! println problems)
    (when (empty? problems)
      (println "clojure:" (count files) "files are clean"))
    (System/exit (if (empty? problems) 0 1))))
