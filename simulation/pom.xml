<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.ashlar</groupId><artifactId>ashlar</artifactId><version>0.8.0</version></parent>
  <artifactId>ashlar-simulation</artifactId>
  <name>Ashlar: the deterministic cluster simulation</name>

  <dependencies>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-common</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-metadata</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-chunk-store</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-replication</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-volume</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-iscsi-frontend</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-control</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <properties>
    <!-- The simulation runs long enough for the optimizing compiler, which finishes much sooner if it inlines less. -->
    <simulation.jit.flags>-XX:FreqInlineSize=60 -XX:InlineSmallCode=600 -XX:MaxInlineLevel=8</simulation.jit.flags>
    <!-- SimScheduler needs the last two flags. -->
    <ashlar.unit.flags>${simulation.jit.flags} -XX:+UseParallelGC -XX:+UseTransparentHugePages --add-opens java.base/java.lang=ALL-UNNAMED -Djdk.trackAllThreads=false</ashlar.unit.flags>
  </properties>
</project>
