package io.ashlar.csi.initiator;

import io.ashlar.csi.linux.BlockDevice;
import io.ashlar.csi.linux.Programs;
import io.ashlar.csi.linux.Sysfs;
import io.ashlar.csi.model.Ids;
import io.ashlar.csi.model.Portal;
import io.ashlar.csi.model.Protocol;
import io.ashlar.csi.model.Target;
import io.ashlar.csi.rpc.CsiException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Sessions of the host's open-iscsi. An interface of its own gives them the driver's initiator
 * name.
 */
record IscsiFabric(Optional<String> secret) implements Fabric {
    private static final Pattern DISCOVERED =
            Pattern.compile("^(\\S+),\\d+ (\\S+)$", Pattern.MULTILINE);

    /** With manual scanning, a LUN gets a disk only on request, so no scan can undo a removal. */
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "node.startup", "manual",
                    "node.session.scan", "manual",
                    "node.session.initial_login_retry_max", "1",
                    "node.session.queue_depth", "64",
                    "node.session.timeo.replacement_timeout", "5",
                    "node.conn[0].timeo.login_timeout", "5",
                    "node.conn[0].timeo.noop_out_interval", "2",
                    "node.conn[0].timeo.noop_out_timeout", "2");

    private static final String WITH_CHAP = "ashlar-chap-";

    @Override
    public void prepare(Target target) throws IOException {
        Programs.Result interfaces = Programs.onHost("iscsiadm", "--mode=iface");
        if (!interfaces.isSuccess()) {
            throw CsiException.failedPrecondition(
                    "iscsiadm does not work on this node (%s); install open-iscsi, and start iscsid",
                    interfaces.output());
        }
        Multipathd.prepare();
        UdevRules.install();
        String name = interfaceName(target);
        Optional<String> existing =
                interfaces.output().lines().filter(line -> line.startsWith(name)).findFirst();
        List<String> record = List.of("--mode=iface", "--interface=" + name);
        if (existing.isEmpty()) {
            iscsiadm(record, "--op=new");
        }
        if (!existing.orElse("").endsWith(target.initiator())) {
            update(record, Map.of("iface.initiatorname", target.initiator()));
        }
    }

    /** Each secret has its own interface, so that its sessions can exist beside former ones. */
    private String interfaceName(Target target) {
        return secret.map(chap -> WITH_CHAP + Ids.hash(target.initiator() + chap))
                .orElse("ashlar-" + Ids.hash(target.initiator()));
    }

    @Override
    public List<Session> sessions() {
        List<Session> sessions = new ArrayList<>();
        for (Path session : Sysfs.list(Path.of("/sys/class/iscsi_session"), "session\\d+")) {
            var target =
                    new Target(
                            Protocol.ISCSI,
                            Sysfs.read(session.resolve("targetname")),
                            Sysfs.read(session.resolve("initiatorname")));
            Path connection =
                    Path.of("/sys/class/iscsi_connection/connection" + number(session) + ":0");
            String address = Sysfs.read(connection.resolve("persistent_address"));
            String port = Sysfs.read(connection.resolve("persistent_port"));
            boolean isUp = Sysfs.read(session.resolve("state")).equals("LOGGED_IN");
            Session.Login login = login(target, Sysfs.read(session.resolve("ifacename")));
            Portal.parse(address + ":" + port)
                    .ifPresent(portal ->
                            sessions.add(new Session(session, target, portal, isUp, login)));
        }
        return sessions;
    }

    private Session.Login login(Target target, String name) {
        if (secret.isEmpty() || name.equals(interfaceName(target))) {
            return Session.Login.CURRENT;
        }
        return name.startsWith(WITH_CHAP) ? Session.Login.FORMER_SECRET : Session.Login.NO_SECRET;
    }

    @Override
    public Set<String> devices(Session session) {
        return Sysfs.list(session.directory().resolve("device"), "target.+").stream()
                .flatMap(target -> Sysfs.list(target, "[\\d:]+").stream())
                .flatMap(unit -> BlockDevice.in(unit.resolve("block"), ScsiPath.NAMES).stream())
                .filter(disk -> !Sysfs.list(disk.sysfs("holders"), ".+").isEmpty())
                .map(disk -> new ScsiPath(disk).cachedWwid())
                .collect(Collectors.toSet());
    }

    private static String number(Path session) {
        return session.getFileName().toString().substring("session".length());
    }

    @Override
    public void connect(Target target, Portal portal) throws IOException {
        List<String> record =
                List.of(
                        "--mode=node",
                        "--targetname=" + target.name(),
                        "--portal=" + portal,
                        "--interface=" + interfaceName(target));
        iscsiadm(record, "--op=new");
        update(record, SETTINGS);
        setSecret(record, "node.session.auth.", target);
        iscsiadm(record, "--login");
    }

    @Override
    public void disconnect(Session session) throws IOException {
        iscsiadm(List.of("--mode=session", "--sid=" + number(session.directory())), "--logout");
    }

    @Override
    public List<Portal> discover(Target target, Portal portal) throws IOException {
        List<String> record =
                List.of(
                        "--mode=discoverydb",
                        "--type=sendtargets",
                        "--portal=" + portal,
                        "--interface=" + interfaceName(target));
        iscsiadm(record, "--op=new");
        setSecret(record, "discovery.sendtargets.auth.", target);
        List<String> discovery = new ArrayList<>(record);
        discovery.add("--discover");
        return DISCOVERED
                .matcher(iscsiadm(discovery, "--op=nonpersistent"))
                .results()
                .filter(line -> line.group(2).equals(target.name()))
                .flatMap(line -> Portal.parse(line.group(1)).stream())
                .toList();
    }

    /** open-iscsi also offers "None", so the login works before the cluster has the secret. */
    private void setSecret(List<String> record, String prefix, Target target) throws IOException {
        if (secret.isPresent()) {
            update(
                    record,
                    Map.of(
                            prefix + "authmethod",
                            "CHAP",
                            prefix + "username",
                            target.initiator(),
                            prefix + "password",
                            secret.get(),
                            // The defaults in iscsid.conf may ask for mutual CHAP with another
                            // array.
                            prefix + "username_in",
                            "",
                            prefix + "password_in",
                            ""));
        }
    }

    private static void update(List<String> record, Map<String, String> settings)
            throws IOException {
        List<String> arguments = new ArrayList<>(record);
        settings.forEach(
                (name, value) -> arguments.addAll(List.of("--name=" + name, "--value=" + value)));
        iscsiadm(arguments, "--op=update");
    }

    private static String iscsiadm(List<String> arguments, String operation) throws IOException {
        List<String> command = new ArrayList<>(arguments);
        command.addFirst("iscsiadm");
        command.add(operation);
        return Programs.onHost(command.toArray(String[]::new)).orThrow();
    }
}
