<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.ashlar</groupId><artifactId>ashlar</artifactId><version>0.5.0</version></parent>
  <artifactId>ashlar-api</artifactId>
  <name>Ashlar: the API's contract, records and client</name>

  <dependencies>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.openapitools</groupId>
        <artifactId>openapi-generator-maven-plugin</artifactId>
        <version>${openapi-generator.version}</version>
        <executions>
          <execution>
            <goals><goal>generate</goal></goals>
            <configuration>
              <generatorName>java</generatorName>
              <inputSpec>${project.basedir}/src/main/resources/io/ashlar/api/openapi.yaml</inputSpec>
              <configurationFile>${project.basedir}/src/main/openapi/config.yaml</configurationFile>
              <templateDirectory>${project.basedir}/src/main/openapi</templateDirectory>
              <ignoreFileOverride>${project.basedir}/src/main/openapi/ignore</ignoreFileOverride>
              <generateApis>false</generateApis>
              <generateModelDocumentation>false</generateModelDocumentation>
              <generateModelTests>false</generateModelTests>
              <supportingFilesToGenerate>Schemas.java</supportingFilesToGenerate>
              <!-- An unchanged file keeps its time, so that nothing is recompiled. -->
              <minimalUpdate>true</minimalUpdate>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
