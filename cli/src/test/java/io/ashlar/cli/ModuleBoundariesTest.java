package io.ashlar.cli;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Which module may use which, and what: CONTRIBUTING.md says what each owns. */
class ModuleBoundariesTest {
    private static final String COMMON = "io.ashlar.common..";
    private static final String API = "io.ashlar.api..";
    private static final String SECURITY = "io.ashlar.security..";
    private static final String BACKUP = "io.ashlar.backup..";
    private static final String METADATA = "io.ashlar.metadata..";
    private static final String CHUNK_STORE = "io.ashlar.chunkstore..";
    private static final String REPLICATION = "io.ashlar.replication..";
    private static final String VOLUME = "io.ashlar.volume..";
    private static final String ISCSI = "io.ashlar.iscsi..";
    private static final String NVME = "io.ashlar.nvme..";
    private static final String CONTROL = "io.ashlar.control..";
    private static final String HTTP = "io.ashlar.http..";
    private static final String NODE = "io.ashlar.node..";
    private static final String CLI = "io.ashlar.cli..";

    /** The subpackages that belong to the interface of a data-path module. */
    private static final String[] OFFERED = {
        "io.ashlar..transport..",
        "io.ashlar.*.service",
        "io.ashlar.*.rules",
        "io.ashlar.volume.memory",
        "io.ashlar.volume.statistics"
    };

    private static JavaClasses ours;

    @BeforeAll
    static void readClasses() {
        ours =
                new ClassFileImporter()
                        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                        .importPackages("io.ashlar");
    }

    private static ArchRule mayUse(String module, String... others) {
        String[] allowed = new String[others.length + 1];
        allowed[0] = module;
        System.arraycopy(others, 0, allowed, 1, others.length);
        return noClasses()
                .that(resideInAPackage(module))
                .should()
                .dependOnClassesThat(
                        resideInAPackage("io.ashlar..").and(not(resideInAnyPackage(allowed))))
                .allowEmptyShould(true);
    }

    /** Protects the direction of dependencies: each module sees only what lies below it. */
    @Test
    void eachModuleSeesOnlyWhatLiesBelowIt() {
        mayUse(COMMON).check(ours);
        mayUse(API).check(ours);
        mayUse(SECURITY, COMMON).check(ours);
        mayUse(BACKUP, COMMON).check(ours);
        mayUse(METADATA, COMMON, SECURITY).check(ours);
        mayUse(CHUNK_STORE, COMMON).check(ours);
        mayUse(REPLICATION, COMMON, SECURITY, CHUNK_STORE, METADATA).check(ours);
        mayUse(VOLUME, COMMON, METADATA, REPLICATION).check(ours);
        mayUse(
                        ISCSI,
                        COMMON,
                        "io.ashlar.volume",
                        "io.ashlar.volume.transport",
                        "io.ashlar.volume.memory",
                        "io.ashlar.volume.statistics")
                .check(ours);
        mayUse(
                        NVME,
                        COMMON,
                        "io.ashlar.volume",
                        "io.ashlar.volume.transport",
                        "io.ashlar.volume.memory",
                        "io.ashlar.volume.statistics")
                .check(ours);
        mayUse(CONTROL, COMMON, SECURITY, API, BACKUP, METADATA, CHUNK_STORE, REPLICATION, VOLUME)
                .check(ours);
        mayUse(HTTP, COMMON, SECURITY, API, BACKUP, METADATA, CONTROL).check(ours);
        mayUse(
                        NODE,
                        CONTROL,
                        HTTP,
                        COMMON,
                        SECURITY,
                        API,
                        BACKUP,
                        METADATA,
                        CHUNK_STORE,
                        REPLICATION,
                        VOLUME,
                        ISCSI,
                        NVME)
                .check(ours);
        mayUse(CLI, COMMON, SECURITY, API, BACKUP).check(ours);
    }

    /** Protects the layers: what a package is made of does not know it. */
    @Test
    void packagesFormNoCycle() {
        slices().matching("io.ashlar.(**)").should().beFreeOfCycles().check(ours);
    }

    /** Protects readers: a package is one subject. */
    @Test
    void noPackageHasMoreThanThirtyFiles() throws IOException {
        Map<Path, Long> files = new TreeMap<>();
        for (Path parent : List.of(Path.of(".."), Path.of("../integrations"))) {
            try (Stream<Path> modules = Files.list(parent)) {
                for (Path sources :
                        modules.map(module -> module.resolve("src"))
                                .filter(Files::isDirectory)
                                .toList()) {
                    try (Stream<Path> all = Files.walk(sources)) {
                        all.filter(file -> file.toString().endsWith(".java"))
                                .forEach(file -> files.merge(file.getParent(), 1L, Long::sum));
                    }
                }
            }
        }
        assertThat(files)
                .isNotEmpty()
                .allSatisfy((directory, count) ->
                        assertThat(count).as("%s", directory).isLessThanOrEqualTo(30));
    }

    /**
     * Protects what a module keeps to itself: others use its root package and {@link #OFFERED}
     * only, and of the control plane what it knows and does, not how that is replicated.
     */
    @Test
    void subPackagesArePrivateToTheirModule() {
        for (String module : new String[] {"chunkstore", "volume", "iscsi", "nvme"}) {
            privateTo("io.ashlar." + module, "io.ashlar." + module + ".*..").check(ours);
        }
        for (String inner : new String[] {"legacy", "ratis", "replica", "submission", "wire"}) {
            privateTo("io.ashlar.metadata", "io.ashlar.metadata." + inner + "..").check(ours);
        }
    }

    private static ArchRule privateTo(String module, String subPackages) {
        return noClasses()
                .that(not(resideInAPackage(module + "..")))
                .should()
                .dependOnClassesThat(
                        resideInAPackage(subPackages).and(not(resideInAnyPackage(OFFERED))))
                .allowEmptyShould(true);
    }

    /** Protects frozen formats: only the classes that enclose them know them. */
    @Test
    void nothingNewUsesALegacyPackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.ashlar..legacy..")
                .and()
                .haveNameNotMatching(
                        ".*\\.(EntryCodec|SnapshotCodec|ControlStateMachine|RecoveryPlan|RocksDevice|DeviceFormat|History|TokenOperations)")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.ashlar..legacy..")
                .check(ours);
    }

    /** Protects the sans-IO cores: channels live in transports. */
    @Test
    void channelsLiveInTransportPackages() {
        noClasses()
                .that(not(resideInAPackage("io.ashlar..transport..")))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.netty.channel..")
                .check(ours);
    }

    @Test
    void operationsUseNoHttp() {
        noClasses()
                .that(resideInAPackage(CONTROL))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.net.http..", "io.helidon..")
                .check(ours);
    }

    /** Protects determinism: a node gets time and randomness only through the types of common. */
    @Test
    void timeAndRandomnessAreGiven() {
        var daemon =
                resideInAnyPackage(
                        API,
                        SECURITY,
                        BACKUP,
                        METADATA,
                        CHUNK_STORE,
                        REPLICATION,
                        VOLUME,
                        ISCSI,
                        NVME,
                        CONTROL,
                        HTTP,
                        NODE);
        noClasses().that(daemon).should().callMethod(System.class, "nanoTime").check(ours);
        noClasses().that(daemon).should().callMethod(System.class, "currentTimeMillis").check(ours);
        noClasses().that(daemon).should().callMethod(java.time.Instant.class, "now").check(ours);
        noClasses()
                .that(daemon)
                .should()
                .accessClassesThat()
                .areAssignableTo(Random.class)
                .check(ours);
    }

    /** Protects the mover of RocksDB and of the consensus engine: one module knows each. */
    @Test
    void enginesAreKnownToOneModuleEach() {
        noClasses()
                .that(not(resideInAPackage(CHUNK_STORE)))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.rocksdb..")
                .check(ours);
        noClasses()
                .that(not(resideInAPackage(METADATA)))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.ratis..")
                .check(ours);
    }

    /** Protects names: what a package does, never a drawer for everything. */
    @Test
    void packagesAreNamedForWhatTheyDo() {
        classes()
                .that()
                .resideInAPackage("io.ashlar..")
                .should()
                .resideOutsideOfPackages("..util..", "..utils..", "..manager..", "..helper..")
                .check(ours);
    }

    /** Protects this test from passing because it looks at nothing. */
    @Test
    void everyModuleIsLookedAt() {
        for (String module :
                new String[] {
                    "common",
                    "api",
                    "metadata",
                    "chunkstore",
                    "replication",
                    "volume",
                    "nvme",
                    "control",
                    "http",
                    "node",
                    "cli"
                }) {
            assertThat(
                            ours.stream()
                                    .map(JavaClass::getPackageName)
                                    .anyMatch(name -> name.startsWith("io.ashlar." + module)))
                    .as(module)
                    .isTrue();
        }
    }
}
