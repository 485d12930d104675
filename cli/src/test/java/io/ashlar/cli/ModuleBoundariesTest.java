package io.ashlar.cli;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Random;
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
        mayUse(ISCSI, COMMON, "io.ashlar.volume", "io.ashlar.volume.transport").check(ours);
        mayUse(NVME, COMMON, "io.ashlar.volume", "io.ashlar.volume.transport").check(ours);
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

    /** Protects against modules that need each other. */
    @Test
    void modulesFormNoCycle() {
        slices().matching("io.ashlar.(*)..").should().beFreeOfCycles().check(ours);
    }

    /** Protects the layers within a module: what a package is made of does not know it. */
    @Test
    void packagesOfAModuleFormNoCycle() {
        for (String module : new String[] {"control", "http", "node"}) {
            JavaClasses classes = ours.that(resideInAPackage("io.ashlar." + module + ".."));
            slices().matching("io.ashlar.(**)").should().beFreeOfCycles().check(classes);
        }
        slices().matching("io.ashlar.metadata.(*)..").should().beFreeOfCycles().check(ours);
        slices().matching("io.ashlar.chunkstore.rocks.(*)..").should().beFreeOfCycles().check(ours);
        slices().matching("io.ashlar.iscsi.scsi.(*)..").should().beFreeOfCycles().check(ours);
        slices().matching("io.ashlar.replication.group.(*)..")
                .should()
                .beFreeOfCycles()
                .check(ours);
    }

    /**
     * Protects what a module keeps to itself: others use its root package only, and of the control
     * plane what it knows and does, not how that is replicated.
     */
    @Test
    void subPackagesArePrivateToTheirModule() {
        for (String module : new String[] {"chunkstore", "volume", "iscsi", "nvme"}) {
            privateTo("io.ashlar." + module, "io.ashlar." + module + ".*..").check(ours);
        }
        for (String inner : new String[] {"ratis", "replica", "submission", "wire"}) {
            privateTo("io.ashlar.metadata", "io.ashlar.metadata." + inner + "..").check(ours);
        }
    }

    private static ArchRule privateTo(String module, String subPackages) {
        return noClasses()
                .that(not(resideInAPackage(module + "..")))
                .should()
                .dependOnClassesThat(
                        resideInAPackage(subPackages)
                                // The loops that the wiring hands to the transports.
                                .and(not(resideInAPackage("io.ashlar..transport.."))))
                .allowEmptyShould(true);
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

    /** Protects determinism: time and randomness are given, not taken. */
    @Test
    void timeAndRandomnessAreGiven() {
        var cores =
                not(resideInAnyPackage(COMMON, API, SECURITY, NODE, CLI, "io.ashlar.benchmarks.."));
        noClasses().that(cores).should().callMethod(System.class, "nanoTime").check(ours);
        noClasses().that(cores).should().callMethod(System.class, "currentTimeMillis").check(ours);
        noClasses().that(cores).should().callMethod(java.time.Instant.class, "now").check(ours);
        // SSLContextSpi has a SecureRandom in its signature.
        noClasses()
                .that(cores)
                .and()
                .doNotHaveFullyQualifiedName("io.ashlar.http.ServerTlsContext$Spi")
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(
                        Random.class,
                        java.security.SecureRandom.class,
                        java.util.concurrent.ThreadLocalRandom.class)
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
            org.assertj.core.api.Assertions.assertThat(
                            ours.stream()
                                    .map(JavaClass::getPackageName)
                                    .anyMatch(name -> name.startsWith("io.ashlar." + module)))
                    .as(module)
                    .isTrue();
        }
    }
}
