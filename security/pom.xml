<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.ashlar</groupId><artifactId>ashlar</artifactId><version>0.8.0</version></parent>
  <artifactId>ashlar-security</artifactId>
  <name>Ashlar: the cluster CA, node certificates and tokens</name>

  <dependencies>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-common</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
