<!-- Strimzi's OAuth libraries. The daemon's image brings them to nodes whose image lacks them. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>millrace</groupId>
  <artifactId>oauth</artifactId>
  <version>1</version>
  <properties>
    <oauth.version>0.18.1</oauth.version>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.strimzi</groupId>
      <artifactId>kafka-oauth-client</artifactId>
      <version>${oauth.version}</version>
    </dependency>
    <dependency>
      <groupId>io.strimzi</groupId>
      <artifactId>kafka-oauth-server-plain</artifactId>
      <version>${oauth.version}</version>
    </dependency>
    <dependency>
      <groupId>io.strimzi</groupId>
      <artifactId>kafka-oauth-keycloak-authorizer</artifactId>
      <version>${oauth.version}</version>
    </dependency>
  </dependencies>
</project>
