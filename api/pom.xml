<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.ashlar</groupId><artifactId>ashlar</artifactId><version>0.8.0</version></parent>
  <artifactId>ashlar-api</artifactId>
  <name>Ashlar: the API's contract, records and client</name>

  <properties><openapi.files>Schemas.java,Api.java</openapi.files></properties>

  <dependencies>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.openapitools</groupId><artifactId>openapi-generator-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
