<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.ashlar</groupId><artifactId>ashlar</artifactId><version>0.8.0</version></parent>
  <artifactId>ashlar-http</artifactId>
  <name>Ashlar: the HTTP API</name>

  <properties>
    <openapi.files>Routes.java</openapi.files>
    <!-- The build ends with this chain of modules, so a second JVM finds a free core. -->
    <forkCount>2</forkCount>
  </properties>

  <dependencies>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-control</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-console</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.helidon.webserver</groupId><artifactId>helidon-webserver</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-test-support</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.github.davidmoten</groupId><artifactId>subethasmtp</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.swagger.parser.v3</groupId><artifactId>swagger-parser</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.openapitools</groupId><artifactId>openapi-generator-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
