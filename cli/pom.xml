<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.ashlar</groupId><artifactId>ashlar</artifactId><version>0.8.0</version></parent>
  <artifactId>ashlar-cli</artifactId>
  <name>Ashlar: the ashlar command and the development cluster</name>

  <properties>
    <!-- The build ends with this chain of modules, so a second JVM finds a free core. -->
    <forkCount>2</forkCount>
  </properties>

  <dependencies>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-common</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-security</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-api</artifactId></dependency>
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-backup</artifactId></dependency>
    <!-- What 'ashlar dev' starts, as processes of their own. -->
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-node</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId>
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-codec-compression</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId></dependency>
    <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId></plugin>
      <plugin>
        <!-- Everything that bin/ashlar puts on the class path, in one directory. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>dist</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/dist/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The manual pages, from what help tells: man -M cli/target/dist/man ashlar -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>man</id>
            <phase>package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${ashlar.java}</executable>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>-XX:+UseSerialGC</argument>
                <argument>-classpath</argument>
                <classpath/>
                <argument>io.ashlar.cli.ManualPages</argument>
                <argument>${project.build.directory}/dist/man/man1</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The packages' bill of materials, with the texts of the licenses. -->
      <id>bom</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <executions>
              <execution>
                <phase>package</phase>
                <goals><goal>makeBom</goal></goals>
                <configuration>
                  <projectType>application</projectType>
                  <includeProvidedScope>false</includeProvidedScope>
                  <includeLicenseText>true</includeLicenseText>
                  <outputFormat>json</outputFormat>
                  <outputDirectory>${project.build.directory}/dist</outputDirectory>
                  <skipAttach>true</skipAttach>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
