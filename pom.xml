<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.ashlar</groupId>
  <artifactId>ashlar</artifactId>
  <version>0.6.0</version>
  <packaging>pom</packaging>
  <name>Ashlar</name>
  <description>A replicated block store for a rack of ordinary servers.</description>

  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <modules>
    <module>codegen</module>
    <module>common</module>
    <module>test-support</module>
    <module>api</module>
    <module>security</module>
    <module>backup</module>
    <module>metadata</module>
    <module>chunk-store</module>
    <module>replication</module>
    <module>volume</module>
    <module>iscsi-frontend</module>
    <module>nvmeof-frontend</module>
    <module>console</module>
    <module>control</module>
    <module>simulation</module>
    <module>http</module>
    <module>node</module>
    <module>cli</module>
    <module>integrations/csi</module>
    <module>benchmarks</module>
    <module>system-tests</module>
    <module>chaos-tests</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-22T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>

    <!-- Libraries -->
    <assertj.version>3.27.7</assertj.version>
    <archunit.version>1.5.0</archunit.version>
    <awaitility.version>4.3.0</awaitility.version>
    <awssdk.version>2.59.7</awssdk.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <grpc.version>1.85.1</grpc.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <commons-compress.version>1.28.0</commons-compress.version>
    <commons-io.version>2.20.0</commons-io.version>
    <helidon.version>4.5.0</helidon.version>
    <jackson.version>3.2.4</jackson.version>
    <jazzer.version>0.30.0</jazzer.version>
    <jmh.version>1.37</jmh.version>
    <json-schema-validator.version>3.0.9</json-schema-validator.version>
    <jucx.version>1.15.0</jucx.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <lit-html.version>3.3.2</lit-html.version>
    <logback.version>1.6.6</logback.version>
    <micrometer.version>1.17.2</micrometer.version>
    <netty.version>4.2.18.Final</netty.version>
    <pcollections.version>5.0.0</pcollections.version>
    <picocli.version>4.7.7</picocli.version>
    <protobuf.version>4.36.2</protobuf.version>
    <ratis.version>3.3.0</ratis.version>
    <rocksdb.version>11.8.1</rocksdb.version>
    <selenium.version>4.55.0</selenium.version>
    <slf4j.version>2.0.18</slf4j.version>
    <swagger-parser.version>2.1.48</swagger-parser.version>
    <uplot.version>1.6.30</uplot.version>
    <angus.version>2.0.5</angus.version>
    <subetha.version>7.2.2</subetha.version>
    <nimbus.version>11.39</nimbus.version>
    <zstd.version>1.5.7-28</zstd.version>

    <!-- Build tools -->
    <errorprone.version>2.50.0</errorprone.version>
    <googlejavaformat.version>2.0.0</googlejavaformat.version>
    <jacoco.version>0.8.15</jacoco.version>
    <nullaway.version>0.14.3</nullaway.version>
    <openapi-generator.version>7.27.0</openapi-generator.version>
    <record-builder.version>52</record-builder.version>
    <spotless.version>3.11.0</spotless.version>
    <errorprone.checks>-XepDisableAllWarnings -Xep:CheckReturnValue:OFF -Xep:MissingOverride:ERROR -Xep:MissingCasesInEnumSwitch:ERROR -Xep:StringSplitter:OFF -Xep:NarrowingCompoundAssignment:ERROR -Xep:IntLongMath:ERROR -Xep:UnusedVariable:ERROR -Xep:UnusedMethod:ERROR -Xep:NonAtomicVolatileUpdate:ERROR -Xep:OperatorPrecedence:ERROR -Xep:DefaultCharset:ERROR -Xep:DefaultLocale:ERROR -Xep:StringCaseLocaleUsage:ERROR -Xep:FallThrough:ERROR -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Spec,picocli.CommandLine.Mixin</errorprone.checks>
    <!-- Test classes that are older than Error Prone's check of tests and do not pass it. Do not add to the list. -->
    <errorprone.exempt>AllocationLength|CodecPropertyTest|CommandSetTest|EveryVerbIT|FakeTransport|FormerLogTest|Front|FuzzedUnits|ImagesIT|LayersTest|LogTailTest|PacedWritingTest|ParameterListFuzz|PduStreamTest|ProcessFailureIT|RatisEngineIT|RequestWriter|ReservationTest|ReserveCommandsTest|Samples|SgPersistIT|TestCuOutput|VerifyingLoadTest</errorprone.exempt>

    <!-- Every JVM that runs our code: what it may do, and checks that are on in tests. -->
    <ashlar.jvm.flags>--enable-native-access=ALL-UNNAMED</ashlar.jvm.flags>
    <ashlar.test.flags>-ea -Dio.netty.leakDetection.level=paranoid -Dio.netty.noUnsafe=true</ashlar.test.flags>
    <!-- A unit test's JVM ends before the optimizing compiler has paid for its CPU time. -->
    <ashlar.unit.flags>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</ashlar.unit.flags>
    <argLine/>
    <!-- Runs what was built, within the build: the toolchain's. -->
    <ashlar.java>java</ashlar.java>
    <!-- Set to run integration tests only. -->
    <skipTests>false</skipTests>
    <skipUTs>${skipTests}</skipUTs>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.helidon</groupId><artifactId>helidon-bom</artifactId><version>${helidon.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-codegen</artifactId><version>${project.version}</version><scope>provided</scope></dependency>
      <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-common</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-test-support</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-security</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-backup</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-metadata</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-chunk-store</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-replication</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-volume</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-iscsi-frontend</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-nvmeof-frontend</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-console</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-control</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-http</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-csi</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-simulation</artifactId><version>${project.version}</version></dependency>

      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk-platform-logging</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bctls-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>org.openucx</groupId><artifactId>jucx</artifactId><version>${jucx.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>${pcollections.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-javalite</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><version>${commons-compress.version}</version></dependency>
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>${commons-io.version}</version></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${awssdk.version}</version></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${awssdk.version}</version></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${awssdk.version}</version></dependency>
      <dependency><groupId>org.eclipse.angus</groupId><artifactId>angus-mail</artifactId><version>${angus.version}</version></dependency>
      <dependency><groupId>com.github.davidmoten</groupId><artifactId>subethasmtp</artifactId><version>${subetha.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId><version>${nimbus.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId><version>${micrometer.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>io.swagger.parser.v3</groupId><artifactId>swagger-parser</artifactId><version>${swagger-parser.version}</version></dependency>
      <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>${json-schema-validator.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><version>${jazzer.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>io.soabase.record-builder</groupId><artifactId>record-builder-core</artifactId><version>${record-builder.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.3.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.4.2</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin><groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId><version>2.9.3</version></plugin>
        <!-- Later versions need Maven 3.9. -->
        <plugin><groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId><version>3.10.3</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.6.3</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>${argLine} ${ashlar.jvm.flags} ${ashlar.test.flags}</argLine>
          </configuration>
          <executions>
            <execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
          </executions>
        </plugin>
        <!-- For api and http, which each name the files that they need. -->
        <plugin>
          <groupId>org.openapitools</groupId>
          <artifactId>openapi-generator-maven-plugin</artifactId>
          <version>${openapi-generator.version}</version>
          <executions>
            <execution>
              <goals><goal>generate</goal></goals>
              <configuration>
                <generatorName>java</generatorName>
                <inputSpec>${project.basedir}/../api/src/main/resources/io/ashlar/api/openapi.yaml</inputSpec>
                <configurationFile>${project.basedir}/../api/src/main/openapi/config.yaml</configurationFile>
                <templateDirectory>${project.basedir}/../api/src/main/openapi</templateDirectory>
                <ignoreFileOverride>${project.basedir}/../api/src/main/openapi/ignore</ignoreFileOverride>
                <generateApiDocumentation>false</generateApiDocumentation>
                <generateApiTests>false</generateApiTests>
                <generateModelDocumentation>false</generateModelDocumentation>
                <generateModelTests>false</generateModelTests>
                <supportingFilesToGenerate>${openapi.files}</supportingFilesToGenerate>
                <!-- An unchanged file keeps its time, so that nothing is recompiled. -->
                <minimalUpdate>true</minimalUpdate>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <!-- The launchers use every JAR in a directory, so none of another version may remain after a git pull. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>other-versions</id>
            <phase>initialize</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}</directory>
                  <includes><include>ashlar-*.jar</include><include>dist/lib/ashlar-*.jar</include></includes>
                  <excludes>
                    <exclude>**/*-${project.version}.jar</exclude>
                    <exclude>**/*-${project.version}-tests.jar</exclude>
                  </excludes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.3.0</version>
        <configuration><version>[25,26)</version></configuration>
        <executions>
          <execution><goals><goal>select-jdk-toolchain</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <fork>true</fork>
          <parameters>true</parameters>
          <showWarnings>true</showWarnings>
          <failOnWarning>true</failOnWarning>
          <compilerArgs>
            <arg>-XDcompilePolicy=simple</arg>
            <arg>--should-stop=ifError=FLOW</arg>
            <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
            <arg>-J-XX:TieredStopAtLevel=1</arg>
            <arg>-J-XX:+UseSerialGC</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
            <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
            <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
          </compilerArgs>
          <annotationProcessorPaths>
            <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
            <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
            <path><groupId>io.soabase.record-builder</groupId><artifactId>record-builder-processor</artifactId><version>${record-builder.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>-Xlint:all,-processing,-serial,-this-escape</arg>
                <arg>-Xplugin:ErrorProne ${errorprone.checks} -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepExcludedPaths:.*/generated-sources/.*</arg>
              </compilerArgs>
            </configuration>
          </execution>
          <execution>
            <!-- Tests are not null-checked: a NullPointerException there is a failed test. -->
            <id>default-testCompile</id>
            <configuration>
              <compilerArgs combine.children="append">
                <!-- "path": a module without main code has no target/classes, which Maven puts on the path. -->
                <arg>-Xlint:all,-processing,-serial,-this-escape,-try,-path</arg>
                <arg>-Xplugin:ErrorProne ${errorprone.checks} -Xep:DefaultLocale:OFF -Xep:NullAway:OFF -XepOpt:NullAway:OnlyNullMarked=true -XepExcludedPaths:.*/(${errorprone.exempt})[.]java</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.6.1</version>
        <configuration>
          <skipTests>${skipUTs}</skipTests>
          <argLine>${argLine} ${ashlar.jvm.flags} ${ashlar.test.flags} ${ashlar.unit.flags}</argLine>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Maven's own JVM can run what was built; no toolchain is chosen then. -->
      <id>own-java</id>
      <activation><jdk>[25,)</jdk></activation>
      <properties><ashlar.java>${java.home}/bin/java</ashlar.java></properties>
    </profile>
    <profile>
      <!-- google-java-format runs inside Maven's own JVM and needs JDK 25 there. -->
      <id>format</id>
      <activation><jdk>[25,)</jdk></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <version>${spotless.version}</version>
            <configuration>
              <java>
                <googleJavaFormat><version>${googlejavaformat.version}</version><style>AOSP</style></googleJavaFormat>
                <removeUnusedImports/>
                <formatAnnotations/>
              </java>
            </configuration>
            <executions>
              <execution><phase>validate</phase><goals><goal>check</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>${jacoco.version}</version>
            <executions>
              <execution><goals><goal>prepare-agent</goal></goals></execution>
              <execution><id>report</id><phase>verify</phase><goals><goal>report</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
