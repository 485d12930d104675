(ns ashlar.chaos.cluster.ssh-test
  "What needs no server. DeployedChaosIT runs the rest against real ones."
  (:require [ashlar.chaos.cluster.ssh :as ssh]
            [ashlar.chaos.cluster.ssh.faults :as faults]
            [ashlar.chaos.cluster.ssh.inventory :as inventory]
            [ashlar.chaos.cluster.ssh.program :as program]
            [clojure.test :refer [are deftest is]]))

(defn- servers [variables]
  (try
    (inventory/servers {"ashlar_nodes" {"hosts" ["b"] "children" ["rack"]}
                        "rack" {"hosts" ["a" "b"]}
                        "_meta" {"hostvars" {"a" {"ashlar_node_id" 1} "b" (merge {"ashlar_node_id" "2"} variables)}}})
    (catch clojure.lang.ExceptionInfo e
      (when (:usage? (ex-data e)) (ex-message e)))))

(deftest reads-connection-settings-like-ansible
  (is (= [{:id 1 :name "a" :host "a" :ssh-options []}
          {:id 2 :name "b" :host "192.0.2.2" :ssh-options ["-l" "ops" "-p" "2222" "-o" "ProxyCommand=ssh -W %h:%p 'j'"]}]
         (servers {"ansible_host" "192.0.2.2" "ansible_user" "ops" "ansible_port" 2222
                   "ansible_ssh_common_args" "-o ProxyCommand=\"ssh -W %h:%p 'j'\""}))))

(deftest refuses-an-inventory-that-it-cannot-follow
  (are [pattern variables] (re-find pattern (servers variables))
    #"b needs an ashlar_node_id" {"ashlar_node_id" nil}
    #"same ashlar_node_id" {"ashlar_node_id" 1}
    #"ansible_host of b is a template" {"ansible_host" "{{ address }}"}
    #"only ssh" {"ansible_connection" "local"}))

(deftest the-inventory-must-be-exactly-one-cluster
  (let [server (fn [id & {:as status}]
                 {:id id :name "s" :status (merge {:cluster "c" :respondent id :nodes [{:id 1} {:id 2}]} status)})]
    (is (nil? (ssh/mismatch [(server 1) (server 2)])))
    (is (re-find #"the cluster has 1, 2" (ssh/mismatch [(server 1)])))
    (is (re-find #"is node 1, but" (ssh/mismatch [(server 1) (server 2 :respondent 1)])))
    (is (re-find #"different clusters" (ssh/mismatch [(server 1) (server 2 :cluster "d")])))))

(deftest a-fault-with-a-number-or-a-name-gets-its-timer
  (are [id pattern] (re-find pattern (get-in (faults/scripts "run" {} {:id id :kind :kill :nodes [1]}) [1 :undo]))
    7 #"ashlar-chaos-run-7\.timer"
    "ok-to-stop" #"ashlar-chaos-run-ok-to-stop\.timer"))

(deftest words-reach-a-shell-unchanged
  (let [word "it's \"$HOME\" `id` \\ ; *"]
    (is (= word (program/output (program/run 60 ["sh" "-c" (program/shell-command "printf" "%s" word)]))))))
