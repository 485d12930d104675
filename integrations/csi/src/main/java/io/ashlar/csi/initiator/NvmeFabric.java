package io.ashlar.csi.initiator;

import io.ashlar.csi.linux.Programs;
import io.ashlar.csi.linux.Sysfs;
import io.ashlar.csi.model.Ids;
import io.ashlar.csi.model.Portal;
import io.ashlar.csi.model.Protocol;
import io.ashlar.csi.model.Target;
import io.ashlar.csi.rpc.CsiException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * NVMe/TCP controllers. It needs only the host's kernel, and ignores {@code /etc/nvme}.
 *
 * @param key empty if the node has none, or its kernel cannot use one
 */
record NvmeFabric(Supplier<Optional<String>> key) implements Fabric {
    private static final Path FABRICS = Path.of("/dev/nvme-fabrics");
    private static final String DISCOVERY_NQN = "nqn.2014-08.org.nvmexpress.discovery";
    private static final Pattern ADDRESS = Pattern.compile("traddr=([^,]+),trsvcid=(\\d+).*");
    private static final Pattern LOG_ENTRY =
            Pattern.compile(
                    "trtype: +(\\S+).*?trsvcid: +(\\S+)\\s+subnqn: +(\\S+)\\s+traddr: +(\\S+)",
                    Pattern.DOTALL);

    /** A controller reconnects forever, so I/O waits through an outage instead of failing. */
    private static final String OPTIONS =
            "transport=tcp,traddr=%s,trsvcid=%s,nqn=%s,hostnqn=%s,hostid=%s,"
                    + "keep_alive_tmo=5,reconnect_delay=2,ctrl_loss_tmo=-1";

    @Override
    public void prepare(Target target) throws IOException {
        loadModule();
        requireMultipath();
        UdevRules.install();
    }

    static void loadModule() throws IOException {
        if (!Files.exists(Path.of("/sys/module/nvme_tcp"))) {
            Programs.Result loaded = Programs.onHost("modprobe", "nvme-tcp");
            if (!loaded.isSuccess()) {
                throw CsiException.failedPrecondition(
                        "cannot load the kernel module nvme-tcp (%s); install it on this node (on Ubuntu: linux-modules-extra)",
                        loaded.output());
            }
        }
    }

    private static void requireMultipath() {
        if (!hasMultipath(Path.of("/sys/module/nvme_core/parameters"))) {
            throw CsiException.failedPrecondition(
                    "native NVMe multipathing is off; boot this node with nvme_core.multipath=Y, or use a storage class with protocol: iscsi");
        }
    }

    /**
     * RHEL 10 has no parameter to turn multipathing off. Only a kernel that is built with it has
     * {@code iopolicy}.
     */
    static boolean hasMultipath(Path parameters) {
        Path multipath = parameters.resolve("multipath");
        return Files.exists(multipath)
                ? Sysfs.read(multipath).equals("Y")
                : Files.exists(parameters.resolve("iopolicy"));
    }

    @Override
    public List<Session> sessions() {
        List<Session> sessions = new ArrayList<>();
        for (Path controller : controllers()) {
            Matcher address = ADDRESS.matcher(Sysfs.read(controller.resolve("address")));
            var target =
                    new Target(
                            Protocol.NVME_TCP,
                            Sysfs.read(controller.resolve("subsysnqn")),
                            Sysfs.read(controller.resolve("hostnqn")));
            if (address.matches() && !target.name().equals(DISCOVERY_NQN)) {
                Portal.parse(address.group(1) + ":" + address.group(2))
                        .ifPresent(portal ->
                                sessions.add(
                                        new Session(
                                                controller,
                                                target,
                                                portal,
                                                isLive(controller),
                                                login(controller))));
            }
        }
        return sessions;
    }

    private Session.Login login(Path controller) {
        String used = Sysfs.read(controller.resolve("dhchap_secret"));
        if (key.get().orElse(used).equals(used)) {
            return Session.Login.CURRENT;
        }
        return used.startsWith("DHHC-1:") ? Session.Login.FORMER_SECRET : Session.Login.NO_SECRET;
    }

    @Override
    public Set<String> devices(Session session) {
        return Sysfs.list(session.directory(), "nvme\\d+c\\d+n\\d+").stream()
                .map(path -> Sysfs.read(path.resolve("wwid")))
                .collect(Collectors.toSet());
    }

    /** Makes the kernel read the namespaces again, in case it has missed a notification. */
    static void rescan(String subsystem) {
        controllers().stream()
                .filter(controller -> Sysfs.read(controller.resolve("subsysnqn")).equals(subsystem))
                .filter(NvmeFabric::isLive)
                .forEach(controller -> Sysfs.trigger(controller.resolve("rescan_controller"), "1"));
    }

    private static List<Path> controllers() {
        return Sysfs.list(Path.of("/sys/class/nvme"), "nvme\\d+");
    }

    private static boolean isLive(Path controller) {
        return Sysfs.read(controller.resolve("state")).equals("live");
    }

    @Override
    public void connect(Target target, Portal portal) throws IOException {
        String options =
                OPTIONS.formatted(
                        portal.host(),
                        portal.port(),
                        target.name(),
                        target.initiator(),
                        hostId(target));
        // A controller with a key is opened beside the one that it replaces.
        String authentication =
                key.get().map(text -> ",duplicate_connect,dhchap_secret=" + text).orElse("");
        Files.writeString(FABRICS, options + authentication, StandardOpenOption.WRITE);
    }

    private static UUID hostId(Target target) {
        return Ids.hash(target.initiator());
    }

    @Override
    public void disconnect(Session session) {
        Sysfs.trigger(session.directory().resolve("delete_controller"), "1");
    }

    @Override
    public List<Portal> discover(Target target, Portal portal) throws IOException {
        String log =
                Programs.run(
                        "nvme",
                        "discover",
                        "--transport=tcp",
                        "--traddr=" + portal.host(),
                        "--trsvcid=" + portal.port(),
                        "--hostnqn=" + target.initiator(),
                        "--hostid=" + hostId(target));
        return LOG_ENTRY
                .matcher(log)
                .results()
                .filter(entry ->
                        entry.group(1).equals("tcp") && entry.group(3).equals(target.name()))
                .flatMap(entry -> Portal.parse(entry.group(4) + ":" + entry.group(2)).stream())
                .toList();
    }
}
