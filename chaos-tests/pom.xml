<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.ashlar</groupId><artifactId>ashlar</artifactId><version>0.8.0</version></parent>
  <artifactId>ashlar-chaos-tests</artifactId>
  <name>Ashlar: chaos tests</name>
  <description>A Jepsen-style harness in Clojure. bin/chaos runs it from its sources.</description>

  <properties>
    <clojure.version>1.12.5</clojure.version>
    <clojure.data-json.version>2.5.2</clojure.data-json.version>
    <clojure.tools-analyzer.version>1.3.2</clojure.tools-analyzer.version>
    <clojure.tools-cli.version>1.4.256</clojure.tools-cli.version>
  </properties>

  <dependencies>
    <dependency><groupId>org.clojure</groupId><artifactId>clojure</artifactId><version>${clojure.version}</version></dependency>
    <dependency><groupId>org.clojure</groupId><artifactId>data.json</artifactId><version>${clojure.data-json.version}</version></dependency>
    <dependency><groupId>org.clojure</groupId><artifactId>tools.cli</artifactId><version>${clojure.tools-cli.version}</version></dependency>
    <dependency><groupId>org.clojure</groupId><artifactId>tools.analyzer.jvm</artifactId><version>${clojure.tools-analyzer.version}</version><scope>test</scope></dependency>
    <!-- For the classes of system-tests: a test jar brings no dependencies. -->
    <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-api</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
  </dependencies>

  <build>
    <!-- Nothing is compiled ahead of time: the sources are resources of the tests. -->
    <testResources>
      <testResource><directory>src/main/clojure</directory></testResource>
      <testResource><directory>src/test/clojure</directory></testResource>
    </testResources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- With -Dmaven.test.skip there is no test jar. -->
      <id>chaos-harness</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.ashlar</groupId><artifactId>ashlar-system-tests</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>clojure-tests</id>
                <phase>test</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <skip>${skipUTs}</skip>
                  <executable>${ashlar.java}</executable>
                  <classpathScope>test</classpathScope>
                  <arguments>
                    <argument>-XX:TieredStopAtLevel=1</argument>
                    <argument>-XX:+UseSerialGC</argument>
                    <argument>-classpath</argument>
                    <classpath/>
                    <argument>clojure.main</argument>
                    <argument>-m</argument>
                    <argument>ashlar.chaos.test-runner</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
