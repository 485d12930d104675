<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.ashlar</groupId><artifactId>ashlar</artifactId><version>0.8.0</version></parent>
  <artifactId>ashlar-system-tests</artifactId>
  <name>Ashlar: whole clusters against real initiators</name>
  <description>Tests only. It shares no code with the target: what it knows of iSCSI it knows from the RFCs.</description>

  <properties>
    <!-- The cluster tests need Debian's initiators, and minutes: bin/test asks for them with -Psystem. -->
    <system.tests.skip>true</system.tests.skip>
    <!-- Classes at a time. More than one need root, for their network namespaces. -->
    <system.tests.forks>1</system.tests.forks>
    <system.tests.heap>1g</system.tests.heap>
    <!-- Added to every port, so that a cluster at the standard ports is not in the way. -->
    <system.tests.portOffset>11000</system.tests.portOffset>
  </properties>

  <dependencies>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><scope>test</scope></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><scope>test</scope></dependency>
    <!-- ConsoleIT uses Debian's Chromium and driver, and downloads nothing. -->
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><version>${selenium.version}</version><scope>test</scope>
    </dependency>
    <!-- The gRPC stubs, with which tests call the CSI driver. -->
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-csi</artifactId><scope>test</scope></dependency>
    <!-- SoftRoceIT runs a unit test in a guest. -->
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-console</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><scope>test</scope>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.github.davidmoten</groupId><artifactId>subethasmtp</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
        <executions>
          <!-- The initiators and cluster fixtures, for chaos-tests. -->
          <execution><goals><goal>test-jar</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <skipITs>${system.tests.skip}</skipITs>
          <forkCount>${system.tests.forks}</forkCount>
          <reuseForks>false</reuseForks>
          <runOrder>alphabetical</runOrder>
          <!-- The output of concurrent classes would be mixed. -->
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
          <!-- Starts the JVM in a network namespace without a default route. -->
          <jvm>${project.basedir}/src/test/isolated/bin/java</jvm>
          <environmentVariables><JAVA_HOME>${java.home}</JAVA_HOME></environmentVariables>
          <argLine>${argLine} ${ashlar.jvm.flags} ${ashlar.test.flags} -Xmx${system.tests.heap}</argLine>
          <systemPropertyVariables>
            <ashlar.fork>fork${surefire.forkNumber}</ashlar.fork>
            <ashlar.home>${project.basedir}/..</ashlar.home>
            <ashlar.portOffset>${system.tests.portOffset}</ashlar.portOffset>
            <ashlar.target>${project.build.directory}</ashlar.target>
          </systemPropertyVariables>
          <trimStackTrace>false</trimStackTrace>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>system</id>
      <properties><system.tests.skip>false</system.tests.skip></properties>
    </profile>
  </profiles>
</project>
