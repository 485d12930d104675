<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.ashlar</groupId><artifactId>ashlar</artifactId><version>0.8.0</version></parent>
  <artifactId>ashlar-volume</artifactId>
  <name>Ashlar: volumes: ownership, fencing, forwarding</name>

  <dependencies>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-codegen</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-common</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-metadata</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-replication</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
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
