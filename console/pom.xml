<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.ashlar</groupId><artifactId>ashlar</artifactId><version>0.8.0</version></parent>
  <artifactId>ashlar-console</artifactId>
  <name>Ashlar: the web console</name>
  <description>Static files, which every node serves as they are. package.json is only for bin/lint.</description>

  <!-- package.json has the same versions, for their type declarations. -->
  <dependencies>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>${uplot.version}</version></dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId><artifactId>lit-html</artifactId><version>${lit-html.version}</version>
      <!-- Only type declarations, and by a version range. -->
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
</project>
