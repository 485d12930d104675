<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.ashlar</groupId><artifactId>ashlar</artifactId><version>0.8.0</version></parent>
  <artifactId>ashlar-benchmarks</artifactId>
  <name>Ashlar: measurements</name>

  <dependencies>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-api</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-common</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-chunk-store</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-security</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-replication</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-metadata</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-volume</artifactId></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
  </dependencies>
</project>
