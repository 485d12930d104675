(ns ashlar.chaos.cluster.ssh.inventory
  "The storage servers of an Ansible inventory, and how to reach them with ssh."
  (:require [ashlar.chaos.cluster.ssh.program :as program]
            [clojure.data.json :as json]
            [clojure.java.io :as io]
            [clojure.string :as str]))

(defn- refuse [text & arguments]
  (throw (ex-info (apply format text arguments) {:usage? true})))

(defn listing
  "An inventory with its variables, as Ansible reads it."
  [file]
  (when-not (.exists (io/file (str file)))
    (refuse "there is no inventory %s" file))
  (let [result (program/run 120 ["env" "LC_ALL=C.UTF-8" "ANSIBLE_INVENTORY_UNPARSED_FAILED=true"
                                 "ansible-inventory" "--list" "--inventory" (.getAbsolutePath (io/file (str file)))])]
    (case (long (:exit result))
      0 (json/read-str (program/output result))
      127 (refuse "ansible-inventory is not installed; install it (apt-get install ansible)")
      (refuse "Ansible cannot read the inventory %s:%n%s" file (:err result)))))

(defn- members [listed group]
  (concat (get-in listed [group "hosts"]) (mapcat #(members listed %) (get-in listed [group "children"]))))

(defn- words
  "Splits at blanks outside quotes, as Ansible does."
  [text]
  (let [part #"'([^']*)'|\"((?:\\.|[^\"\\])*)\"|\\(.)|([^\s'\"\\]+)"]
    (for [word (re-seq #"(?:'[^']*'|\"(?:\\.|[^\"\\])*\"|\\.|[^\s'\"\\])+" (or text ""))]
      (str/join (for [[_ single double escaped plain] (re-seq part word)]
                  (or single (some-> double (str/replace #"\\([\"\\])" "$1")) escaped plain))))))

(defn- setting
  "The first of these variables that is set, as text."
  [name variables & names]
  (when-let [variable (first (filter #(some? (variables %)) names))]
    (let [value (variables variable)]
      (when (or (coll? value) (re-find #"\{[{%]" (str value)))
        (refuse "%s of %s is a template or is encrypted; give it a plain value" variable name))
      (str value))))

(defn- server [name variables]
  (let [value (partial setting name variables)
        option (fn [flag & names] (some->> (apply value names) (vector flag)))
        id (some-> (value "ashlar_node_id") parse-long)]
    (when-not (and id (<= 1 id 65535))
      (refuse "%s needs an ashlar_node_id from 1 to 65535" name))
    (when-not (contains? #{nil "ssh" "smart" "ansible.builtin.ssh"} (value "ansible_connection"))
      (refuse "%s has the ansible_connection %s; only ssh is supported" name (value "ansible_connection")))
    {:id id
     :name name
     :host (or (value "ansible_host" "ansible_ssh_host") name)
     :ssh-options (vec (concat (option "-l" "ansible_user" "ansible_ssh_user")
                               (option "-p" "ansible_port" "ansible_ssh_port")
                               (option "-i" "ansible_ssh_private_key_file" "ansible_private_key_file")
                               (words (value "ansible_ssh_common_args"))
                               (words (value "ansible_ssh_extra_args"))))}))

(defn servers
  "The group ashlar_nodes of a listing, as [{:id :name :host :ssh-options}], by node id."
  [listed]
  (let [all (for [name (distinct (members listed "ashlar_nodes"))]
              (server name (get-in listed ["_meta" "hostvars" name] {})))]
    (when (empty? all)
      (refuse "the inventory has no hosts in the group ashlar_nodes"))
    (doseq [[id same-id] (group-by :id all)
            :when (next same-id)]
      (refuse "%s have the same ashlar_node_id, %d" (str/join " and " (map :name same-id)) id))
    (vec (sort-by :id all))))
