(ns ashlar.chaos.cluster.ssh.program
  "Runs programs on this machine, and shell scripts as root on a server."
  (:require [clojure.java.io :as io]
            [clojure.string :as str])
  (:import (java.io File IOException)
           (java.nio.file Files)
           (java.util List)
           (java.util.concurrent TimeUnit)))

(defn- builder
  "The program gets a session of its own, so that Ctrl-C does not end it halfway."
  ^ProcessBuilder [command]
  (ProcessBuilder. ^List (into ["setsid" "--wait"] command)))

(defn run
  "{:exit status, :out bytes, :err text}. Throws an IOException after so many seconds."
  [seconds command]
  (let [out (File/createTempFile "ashlar-chaos" ".out")
        err (File/createTempFile "ashlar-chaos" ".err")]
    (try
      (let [process (-> (builder command)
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

(defn- as-root
  "The command that runs a script on a server. Of two values for an option, ssh takes the first: the
  inventory overrides the timeouts."
  [{:keys [host ssh-options]} script]
  (let [sudo "if [ \"$(id -u)\" = 0 ]; then exec sh -c \"$0\"; else exec sudo -n sh -c \"$0\"; fi"]
    (concat ["ssh" "-T" "-oBatchMode=yes"]
            ssh-options
            ["-oConnectTimeout=15" "-oServerAliveInterval=5" "-oServerAliveCountMax=6"
             "--" host (shell-command "sh" "-c" sudo script)])))

(defn run-as-root
  "Like `run`, for a script on a server. The exit status 255 is ssh's own."
  [server seconds script]
  (run seconds (as-root server script)))

(defn start-as-root
  "Starts a script on a server, with pipes to its input, and from its output and errors together."
  ^Process [server script]
  (-> (builder (as-root server script)) (.redirectErrorStream true) .start))
