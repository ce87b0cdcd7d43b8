"""Client certificates for the webhook, and the configuration with which an API server shows one. See docs/callers.md."""

import json
import subprocess

from serving import probe_trust

NEW_CERTIFICATE = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2"


class Authority:
    """A CA, whose files are in `folder`."""

    def __init__(self, folder, name):
        self.folder, self.name = folder, name
        self.file, _ = self.make(name, "/CN=portcullis-clients")

    def make(self, stem, subject, options=""):
        command = f"{NEW_CERTIFICATE} -keyout {stem}.key -out {stem}.crt -subj {subject} {options}"
        subprocess.run(command.split(), cwd=self.folder, capture_output=True, check=True)
        return self.folder / f"{stem}.crt", self.folder / f"{stem}.key"

    def issue(self, stem, subject="/CN=kube-apiserver", usage="clientAuth"):
        """Returns the files of the certificate and its key."""
        signer = f"-CA {self.name}.crt -CAkey {self.name}.key"
        return self.make(stem, subject, f"{signer} -addext basicConstraints=CA:FALSE -addext extendedKeyUsage={usage}")


def showing(files):
    """A client's TLS context. With None, it shows no certificate."""
    context = probe_trust()
    if files:
        context.load_cert_chain(*files)
    return context


def admission_flags(folder, files, service="portcullis.portcullis.svc"):
    """The flags with which an API server shows this certificate to the Service."""
    user = {"name": service, "user": {"client-certificate": str(files[0]), "client-key": str(files[1])}}
    (folder / "admission.kubeconfig").write_text(json.dumps({"apiVersion": "v1", "kind": "Config", "users": [user]}))
    version = {"apiVersion": "apiserver.config.k8s.io/v1"}
    plugin = version | {"kind": "WebhookAdmissionConfiguration", "kubeConfigFile": str(folder / "admission.kubeconfig")}
    plugins = [{"name": side + "AdmissionWebhook", "configuration": plugin} for side in ("Validating", "Mutating")]
    (folder / "plugins.json").write_text(json.dumps(version | {"kind": "AdmissionConfiguration", "plugins": plugins}))
    return {"admission-control-config-file": folder / "plugins.json"}
