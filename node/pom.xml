<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.ashlar</groupId><artifactId>ashlar</artifactId><version>0.8.0</version></parent>
  <artifactId>ashlar-node</artifactId>
  <name>Ashlar: the daemon: wiring and configuration</name>

  <properties>
    <!-- The build ends with this chain of modules, so a second JVM finds a free core. -->
    <forkCount>2</forkCount>
  </properties>

  <dependencies>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-common</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-security</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-api</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-metadata</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-chunk-store</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-replication</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-volume</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-iscsi-frontend</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-nvmeof-frontend</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-control</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-http</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk-platform-logging</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-test-support</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
