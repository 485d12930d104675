<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.ashlar</groupId><artifactId>ashlar</artifactId><version>0.8.0</version></parent>
  <artifactId>ashlar-control</artifactId>
  <name>Ashlar: the operations of the control plane</name>

  <dependencies>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-common</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-security</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-api</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-backup</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-metadata</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-chunk-store</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-replication</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-volume</artifactId></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <dependency><groupId>org.eclipse.angus</groupId><artifactId>angus-mail</artifactId></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId></dependency>
    <dependency><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-test-support</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
