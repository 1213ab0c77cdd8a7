# What both installations share: see ../README.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: millrace
resources:
- account.yaml
- rights.yaml
- adoption.yaml
- cert-manager.yaml
- settings.yaml
- deployment.yaml
labels:
- pairs:
    app.kubernetes.io/name: millrace
