(ns ashlar.chaos.cluster.ssh.program
  "Runs programs on this machine, and shell scripts as root on a server."
  (:require [clojure.java.io :as io]
            [clojure.string :as str])
  (:import (java.io File IOException)
           (java.nio.file Files)
           (java.util List)
           (java.util.concurrent TimeUnit)))

(defn run
  "{:exit status, :out bytes, :err text}. Throws an IOException after so many seconds. The program
  has a session of its own, so that Ctrl-C does not end it halfway."
  [seconds command]
  (let [out (File/createTempFile "ashlar-chaos" ".out")
        err (File/createTempFile "ashlar-chaos" ".err")]
    (try
      (let [process (-> (ProcessBuilder. ^List (into ["setsid" "--wait"] command))
                        (.redirectInput (io/file "/dev/null"))
                        (.redirectOutput out)
                        (.redirectError err)
                        .start)]
        (try
          (when-not (.waitFor process (long seconds) TimeUnit/SECONDS)
            (throw (IOException. (format "%s did not finish within %d s" (first command) seconds))))
          {:exit (.exitValue process) :out (Files/readAllBytes (.toPath out)) :err (str/trim (slurp err))}
          (finally
            (.destroyForcibly process))))
      (finally
        (.delete out)
        (.delete err)))))

(defn output [result]
  (slurp (:out result)))

(defn shell-word [word]
  (let [text (str word)]
    (if (re-matches #"[\w@%+=:,./-]+" text)
      text
      (str "'" (str/replace text "'" "'\\''") "'"))))

(defn shell-command [& words]
  (str/join " " (map shell-word (flatten words))))

(defn- ssh-command
  "Of two values for an option, ssh takes the first: the inventory overrides the timeouts."
  [{:keys [host ssh-options sockets]} & options]
  (flatten ["ssh" "-T" "-oBatchMode=yes"
            "-oControlMaster=auto" "-oControlPersist=30" (str "-oControlPath=" sockets "/%C")
            ssh-options
            "-oConnectTimeout=15" "-oServerAliveInterval=5" "-oServerAliveCountMax=6"
            (vec options) "--" host]))

(defn run-as-root
  "Like `run`, for a script on a server. The exit status 255 is ssh's own."
  [server seconds script]
  (let [sudo "if [ \"$(id -u)\" = 0 ]; then exec sh -c \"$0\"; else exec sudo -n sh -c \"$0\"; fi"]
    (run seconds (concat (ssh-command server) [(shell-command "sh" "-c" sudo script)]))))

(defn disconnect! [server]
  (run 30 (ssh-command server "-O" "exit")))
