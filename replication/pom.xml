<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.ashlar</groupId><artifactId>ashlar</artifactId><version>0.8.0</version></parent>
  <artifactId>ashlar-replication</artifactId>
  <name>Ashlar: the placement-group protocol and its transport</name>

  <dependencies>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-codegen</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-common</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-security</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-metadata</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-chunk-store</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-base</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope>
      <!-- It depends on its builds for all other platforms. -->
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope>
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.openucx</groupId><artifactId>jucx</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <properties>
    <!-- Every later module waits for this one, so the second core is free. -->
    <forkCount>2</forkCount>
  </properties>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <path><groupId>io.ashlar</groupId><artifactId>ashlar-codegen</artifactId><version>${project.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
