// cert-manager KUBECONFIG CONTROLLER... runs the named controllers of cert-manager until it is killed.
// cert-manager's Go module has the controllers, but not its own main.
package main

import (
	"context"
	"log"
	"os"

	"github.com/cert-manager/cert-manager/pkg/controller"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/approver"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/ca"
	_ "github.com/cert-manager/cert-manager/pkg/controller/clusterissuers"
	_ "github.com/cert-manager/cert-manager/pkg/controller/issuers"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/ca"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	ctx := context.Background()
	factory := must(controller.NewContextFactory(ctx, controller.ContextOptions{
		Kubeconfig:    os.Args[1],
		IssuerOptions: controller.IssuerOptions{ClusterResourceNamespace: "cert-manager"},
	}))

	for _, name := range os.Args[2:] {
		construct, isKnown := controller.Known()[name]
		if !isKnown {
			log.Fatalf("this build has no controller %s", name)
		}
		one := must(construct(factory))
		go func() { log.Fatalf("%s has ended: %v", name, one.Run(2, ctx)) }()
	}

	// Each controller has asked for its informers by now.
	shared := must(factory.Build())
	shared.SharedInformerFactory.Start(ctx.Done())
	shared.KubeSharedInformerFactory.Start(ctx.Done())
	select {}
}
